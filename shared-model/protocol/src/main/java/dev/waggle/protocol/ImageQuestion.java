package dev.waggle.protocol;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.node.RemovedImages;
import java.util.List;

/**
 * Asks the leader which images may be removed; {@link ManagerMessage.UnusedImages} answers.
 *
 * @param number grows with each question. Heartbeats repeat a question until it is answered
 * @param images the candidates; empty until the leader has told the idle time
 * @param removed the images that the node has removed, for the history
 */
public record ImageQuestion(long number, List<Image> images, RemovedImages removed) {
  public static final int MAX_IMAGES = 50;

  public ImageQuestion {
    images = Copies.of(images);
  }

  /**
   * An image that the node has pulled.
   *
   * @param keys all names by which a spec may refer to it, each as an {@code ImageReference.key}
   */
  public record Image(String id, List<String> keys) {
    public Image {
      keys = Copies.of(keys);
    }
  }
}
