package dev.waggle.dispatch;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.node.RemovedImages;
import java.util.List;

/**
 * Asks the leader which images may be removed; {@link ManagerMessage.UnusedImages} answers.
 *
 * @param number grows with each question. Heartbeats repeat a question until it is answered
 * @param images none until a leader has said that clean-up is on
 * @param removed for the history
 */
public record ImageQuestion(long number, List<Image> images, RemovedImages removed) {
  public static final int MOST_IMAGES = 50;

  /** How a heartbeat's remark tells of disk pressure. Managers search for these words. */
  public static final String DISK_PRESSURE = "the engine's disk has reached 85 %";

  public ImageQuestion {
    images = Copies.of(images);
  }

  /**
   * An image that the node has pulled.
   *
   * @param keys of all names by which a spec may mean it, see {@code ImageReference.key}
   */
  public record Image(String id, List<String> keys) {
    public Image {
      keys = Copies.of(keys);
    }
  }
}
