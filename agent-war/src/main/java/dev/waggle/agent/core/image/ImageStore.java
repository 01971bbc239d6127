package dev.waggle.agent.core.image;

import java.util.List;
import java.util.Set;

/** The engine's images, as far as clean-up needs them. Shared between threads. */
public interface ImageStore {
  /** Of a runtime without images. */
  ImageStore NONE =
      new ImageStore() {
        @Override
        public List<Pulled> takePulls() {
          return List.of();
        }

        @Override
        public Result remove(Removal removal) {
          return Result.ABSENT;
        }
      };

  /**
   * A successful pull. Names are keys, see {@code ImageReference.key}.
   *
   * @param key the name that was pulled, and means this image now
   * @param added the names that the pull has given to the image
   * @param fresh whether the engine did not have the image before
   */
  record Pulled(String id, String key, List<String> added, long bytes, boolean fresh) {}

  /**
   * An image to remove.
   *
   * @param keys the only names that may be removed
   * @param ended ids of the only containers that may be removed
   */
  record Removal(String id, List<String> keys, Set<String> ended) {}

  enum Result {
    REMOVED,
    /** Somebody else has removed it. */
    ABSENT,
    /** Another name or container holds it. */
    HELD,
    FAILED
  }

  /** The pulls since the last call. Does not block. */
  List<Pulled> takePulls();

  /** Blocks, and never uses force. A pull of one of the names waits until it is over. */
  Result remove(Removal removal);
}
