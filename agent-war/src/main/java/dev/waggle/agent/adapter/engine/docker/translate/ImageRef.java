package dev.waggle.agent.adapter.engine.docker.translate;

import dev.waggle.model.validation.ImageReference;

/**
 * An image as a spec names it.
 *
 * @param name with tag and digest; {@code latest} where neither was given
 */
public record ImageRef(String name) {
  private static final String DIGEST_MARK = "@";

  /** Appends {@code :latest} if there is no tag or digest, as the engine does. */
  public static ImageRef of(String image) {
    ImageRef ref = new ImageRef(image);
    boolean complete = ref.isBareId() || ref.hasDigest() || ref.hasTag();
    return complete ? ref : new ImageRef(image + ":latest");
  }

  /** Whether the name is a local image id, which cannot be pulled. */
  public boolean isBareId() {
    return ImageReference.isFullId(name);
  }

  public boolean hasDigest() {
    return name.contains(DIGEST_MARK);
  }

  private boolean hasTag() {
    return name.lastIndexOf(':') > name.lastIndexOf('/');
  }
}
