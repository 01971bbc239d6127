package dev.waggle.manager.adapter.gate.handler;

import java.util.Optional;

/**
 * A method and a path without the API version, such as {@code GET /networks/*}. The method may be
 * {@code *}. One {@code *} in the path stands for a name; as in Docker, a name may have slashes.
 */
record PathPattern(String method, String prefix, boolean hasName, String suffix) {

  static PathPattern of(String text) {
    String[] parts = text.split(" ", -1);
    if (parts.length != 2
        || !parts[1].startsWith("/")
        || parts[1].indexOf('*') != parts[1].lastIndexOf('*')) {
      throw new IllegalArgumentException("not a method and a path with one * at most: " + text);
    }
    String[] affixes = parts[1].split("\\*", -1);
    return new PathPattern(
        parts[0], affixes[0], affixes.length > 1, affixes.length > 1 ? affixes[1] : "");
  }

  /**
   * @param path decoded, with a leading slash
   * @return the name, or the empty text if the pattern has none; empty if it does not match
   */
  Optional<String> match(String actualMethod, String path) {
    int nameLength = path.length() - prefix.length() - suffix.length();
    return (method.equals("*") || method.equals(actualMethod))
            && (hasName ? nameLength > 0 : nameLength == 0)
            && path.startsWith(prefix)
            && path.endsWith(suffix)
        ? Optional.of(path.substring(prefix.length(), prefix.length() + nameLength))
        : Optional.empty();
  }
}
