package dev.waggle.agent.core.image;

import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.protocol.PullOrder;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The engine's images, for clean-up and for pulling ahead. Shared between threads. */
public interface ImageStore {
  /** For a runtime without images. */
  ImageStore NONE =
      new ImageStore() {
        @Override
        public void pullAhead(PullOrder order, Consumer<Progress> progress) {}

        @Override
        public List<PullResult> takePulls() {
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
   * @param key the name that was pulled, which now refers to this image
   * @param added the names that the pull has given to the image
   * @param isNew whether the engine did not have the image before
   */
  record PullResult(String id, String key, List<String> added, long bytes, boolean isNew) {}

  /**
   * An image to remove.
   *
   * @param keys the only names that may be removed
   * @param endedContainers ids of the only containers that may be removed
   */
  record Removal(String id, List<String> keys, Set<String> endedContainers) {}

  enum Result {
    REMOVED,
    /** The image was already gone. */
    ABSENT,
    /** The image stays, because another name or container refers to it. */
    IN_USE,
    FAILED
  }

  /** Blocks until the engine has the image. Fails as a task with that image would. */
  void pullAhead(PullOrder order, Consumer<Progress> progress);

  /** The pulls since the last call. Does not block. */
  List<PullResult> takePulls();

  /** The engine's stored images, as if each had just been pulled. Blocks; empty on failure. */
  default List<PullResult> listStored() {
    return List.of();
  }

  /** Removes the build cache that no image and no running build uses. Blocks. */
  default void pruneBuildCache() {}

  /** Removes the image without force. Blocks, and makes pulls of its names wait meanwhile. */
  Result remove(Removal removal);
}
