package dev.waggle.agent.core.image;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.RemovedImages;
import java.util.List;
import java.util.Map;

/**
 * The state that image clean-up saves on the node's disk.
 *
 * @param users the image id of each live task, because its tag may have moved since
 */
public record ImageNotes(List<Note> images, Map<TaskId, String> users, RemovedImages removed) {
  public static final ImageNotes NONE = new ImageNotes(List.of(), Map.of(), RemovedImages.NONE);

  /**
   * One pulled image.
   *
   * @param idleMillis counts only while the agent runs, so a wrong clock ages no image
   */
  public record Note(String id, List<String> keys, long bytes, long idleMillis) {}
}
