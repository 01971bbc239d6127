package dev.waggle.agent.adapter.engine.docker.api;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maps tasks to their containers. A known container id decides, even after a rename. Name and
 * labels are used only while no id is known. Thread-safe.
 */
public final class ContainerOwners {
  public static final int MAX_IMAGES = 256;

  private final EngineQueries queries;
  private final Map<TaskRef, String> ids = new ConcurrentHashMap<>();

  /** Caches the task label of each image, by image id. Image ids are never reused. */
  private final Map<String, String> tasksOfImages = new ConcurrentHashMap<>();

  public ContainerOwners(EngineQueries queries) {
    this.queries = queries;
  }

  public Optional<String> knownId(TaskRef task) {
    return Optional.ofNullable(ids.get(task));
  }

  public boolean isKnown(String container) {
    return ids.containsValue(container);
  }

  public void register(TaskRef task, String container) {
    ids.put(task, container);
  }

  /** Records an id that was stored before a restart, unless this process already knows one. */
  public void restore(TaskRef task, String container) {
    ids.putIfAbsent(task, container);
  }

  /**
   * Replaces the task's lost container with this one, if it was created for the task and never ran.
   *
   * @param inspection the new container's inspect response
   */
  public boolean adoptSuccessor(TaskRef task, JsonNode inspection) {
    boolean isSuccessor =
        ids.containsKey(task)
            && inspection.at("/State/Status").asText("").equals("created")
            && inspection
                .at("/Config/Labels")
                .path(ContainerName.TASK_LABEL)
                .asText("")
                .equals(task.task().value());
    if (isSuccessor) {
      register(task, EngineAnswers.id(inspection));
    }
    return isSuccessor;
  }

  public void forget(TaskRef task) {
    ids.remove(task);
  }

  /**
   * Whether a container that has the task's labels really belongs to the task.
   *
   * @param summary an entry of the engine's container list
   */
  public boolean owns(TaskRef task, JsonNode summary) {
    return knownId(task)
        .map(EngineAnswers.id(summary)::equals)
        .orElseGet(() -> ContainerName.isTaskContainer(summary) && !isCommitCopy(task, summary));
  }

  /** Detects a container run by hand from a {@code docker commit} of the task's container. */
  private boolean isCommitCopy(TaskRef task, JsonNode summary) {
    String image = summary.path("ImageID").asText("");
    if (image.isEmpty()) {
      return false;
    }
    String taskLabel = tasksOfImages.get(image);
    if (taskLabel == null) {
      taskLabel = queries.image(image).map(ContainerName::taskLabelOfImage).orElse("");
      if (tasksOfImages.size() >= MAX_IMAGES) {
        tasksOfImages.clear();
      }
      tasksOfImages.put(image, taskLabel);
    }
    return taskLabel.equals(task.task().value());
  }
}
