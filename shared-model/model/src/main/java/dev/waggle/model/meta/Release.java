package dev.waggle.model.meta;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A minor version of Waggle. Its patch releases store and send the same. */
public record Release(int major, int minor) implements Comparable<Release> {
  public static final Release CURRENT = new Release(0, 7);

  /** The oldest release that works beside this one: a rolling upgrade starts from it. */
  public static final Release OLDEST_PEER = new Release(0, 6);

  private static final Pattern TEXT = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\b");
  private static final Comparator<Release> ORDER =
      Comparator.comparingInt(Release::major).thenComparingInt(Release::minor);

  /** Reads the beginning of a version, such as {@code 0.7.0-SNAPSHOT}. */
  public static Optional<Release> parse(String version) {
    Matcher found = TEXT.matcher(version);
    return found.lookingAt()
        ? Optional.of(
            new Release(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))))
        : Optional.empty();
  }

  /**
   * Says why a node cannot work under a leader of this release, and what to do. Only neighbours
   * work together.
   *
   * @param its empty for a release that is too old to say or show which it is
   */
  public static Optional<String> refusal(String node, Optional<Release> its) {
    if (its.isEmpty() || its.get().isBefore(OLDEST_PEER)) {
      return Optional.of(tooOld(node));
    }
    Release next = new Release(CURRENT.major, CURRENT.minor + 1);
    return next.isBefore(its.get()) && !its.get().equals(new Release(CURRENT.major + 1, 0))
        ? Optional.of(
            "%s runs Waggle %s, which is too new for a leader of %s: upgrade the other nodes, one minor version at a time. Its data is kept."
                .formatted(node, its.get().text(), CURRENT.text()))
        : Optional.empty();
  }

  /** The one line for a peer before {@link #OLDEST_PEER}. */
  public static String tooOld(String peer) {
    return "%s runs a Waggle before %s: install %s there. Its data is kept."
        .formatted(peer, OLDEST_PEER.text(), CURRENT.text());
  }

  /** The format of a state that uses what this release has brought. That of 0.6 is 6. */
  public long format() {
    return major * 100L + minor;
  }

  public boolean isBefore(Release other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Release other) {
    return ORDER.compare(this, other);
  }

  /** Returns a text such as {@code 0.7}. */
  public String text() {
    return major + "." + minor;
  }
}
