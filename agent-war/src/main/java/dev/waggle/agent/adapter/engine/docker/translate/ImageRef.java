package dev.waggle.agent.adapter.engine.docker.translate;

/**
 * An image as a spec names it.
 *
 * @param name with tag and digest; {@code latest} where neither was given
 */
public record ImageRef(String name) {
  private static final String DIGEST_MARK = "@";

  /** As the engine shows it: with {@code :latest} where neither tag nor digest was given. */
  static ImageRef of(String image) {
    ImageRef given = new ImageRef(image);
    boolean whole = given.isBareId() || given.hasDigest() || given.hasTag();
    return whole ? given : new ImageRef(image + ":latest");
  }

  /** Whether it is the identity of an image that only the engine itself can have. */
  public boolean isBareId() {
    return name.matches("(sha256:)?[0-9a-f]{64}");
  }

  public boolean hasDigest() {
    return name.contains(DIGEST_MARK);
  }

  private boolean hasTag() {
    return name.lastIndexOf(':') > name.lastIndexOf('/');
  }
}
