package dev.waggle.manager.core.state;

/**
 * A tree key with its first four characters inlined. A look-up among 100,000 keys makes 17
 * comparisons, and reading a string costs two cache misses. The prefix decides nearly all
 * comparisons without that.
 *
 * @param head the packed prefix, which sorts like the text
 * @param key must sort like its {@code toString()}
 */
record Key<K extends Comparable<K>>(long head, K key) implements Comparable<Key<K>> {
  private static final int HEAD_LENGTH = Long.SIZE / Character.SIZE;

  static <K extends Comparable<K>> Key<K> of(K key) {
    return new Key<>(head(key.toString()), key);
  }

  private static long head(String text) {
    long head = 0;
    for (int i = 0; i < HEAD_LENGTH; i++) {
      head = head << Character.SIZE | (i < text.length() ? text.charAt(i) : 0);
    }
    return head;
  }

  @Override
  public int compareTo(Key<K> other) {
    return head == other.head ? key.compareTo(other.key) : Long.compareUnsigned(head, other.head);
  }

  @Override
  public String toString() {
    return key.toString();
  }
}
