package dev.waggle.compose.tree;

/** Bounds the time and memory of one load. Each step that can expand its input is charged. */
public final class Budget {
  /** The nesting limit of values, variable defaults, {@code extends} and {@code include}. */
  private static final int MAX_DEPTH = 50;

  private static final int MAX_VALUE_LENGTH = 1 << 20;

  private long valuesLeft = 200_000;
  private long charactersLeft = 16_000_000;

  public static void checkDepth(Node at, int depth) {
    if (depth > MAX_DEPTH) {
      throw new LoadException(at, "is nested more than " + MAX_DEPTH + " levels deep; use fewer");
    }
  }

  /** Limits a value's length: later steps split it, which multiplies its memory use. */
  public static void checkLength(Node at, String what, int length) {
    if (length > MAX_VALUE_LENGTH) {
      throw new LoadException(at, what + " is longer than 1 MB; shorten it");
    }
  }

  public void spend(Node at, int moreValues, long moreCharacters) {
    valuesLeft -= moreValues;
    charactersLeft -= moreCharacters;
    if (valuesLeft < 0 || charactersLeft < 0) {
      throw new LoadException(
          at,
          "aliases, variables, extends and include expand to more than "
              + (valuesLeft < 0 ? "200,000 values" : "16 million characters")
              + "; use fewer, or split the stack");
    }
  }

  /** A deep copy, to be put at that depth. */
  public Node copy(Node node, int depth) {
    Node copy = new Node(node.kind(), node.raw(), node.text(), node.file(), node.line());
    copy.inheritOrigin(node);
    checkDepth(copy, depth);
    spend(copy, 1, (long) node.name().length() + node.raw().length());
    for (Node child : node.children()) {
      if (node.isMap()) {
        copy.put(child.name(), copy(child, depth + 1));
      } else {
        copy.add(copy(child, depth + 1));
      }
    }
    return copy.setTag(node.tag());
  }
}
