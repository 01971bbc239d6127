package dev.waggle.agent.adapter.engine.docker;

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
final class ContainerOwners {
  static final int MAX_IMAGES = 256;

  private final EngineQuestions questions;
  private final Map<TaskRef, String> ids = new ConcurrentHashMap<>();

  /** Caches the task label of each image, by image id. Image ids are never reused. */
  private final Map<String, String> tasksOfImages = new ConcurrentHashMap<>();

  ContainerOwners(EngineQuestions questions) {
    this.questions = questions;
  }

  Optional<String> known(TaskRef task) {
    return Optional.ofNullable(ids.get(task));
  }

  boolean isKnown(String container) {
    return ids.containsValue(container);
  }

  void register(TaskRef task, String container) {
    ids.put(task, container);
  }

  /** Records an id that was stored before a restart, unless this process already knows one. */
  void restore(TaskRef task, String container) {
    ids.putIfAbsent(task, container);
  }

  /**
   * Replaces the task's lost container with this one, if it was created for the task and never ran.
   *
   * @param shown the new container's inspect response
   */
  boolean adoptSuccessor(TaskRef task, JsonNode shown) {
    boolean isSuccessor =
        ids.containsKey(task)
            && shown.at("/State/Status").asText("").equals("created")
            && shown
                .at("/Config/Labels")
                .path(ContainerName.TASK_LABEL)
                .asText("")
                .equals(task.task().value());
    if (isSuccessor) {
      register(task, EngineAnswers.id(shown));
    }
    return isSuccessor;
  }

  void forget(TaskRef task) {
    ids.remove(task);
  }

  /**
   * Whether a container that has the task's labels really belongs to the task.
   *
   * @param listed an entry of the engine's container list
   */
  boolean isOf(TaskRef task, JsonNode listed) {
    return known(task)
        .map(EngineAnswers.id(listed)::equals)
        .orElseGet(() -> ContainerName.isTaskContainer(listed) && !isOfCopy(task, listed));
  }

  /** Detects a container run by hand from a {@code docker commit} of the task's container. */
  private boolean isOfCopy(TaskRef task, JsonNode listed) {
    String image = listed.path("ImageID").asText("");
    if (image.isEmpty()) {
      return false;
    }
    String labelled = tasksOfImages.get(image);
    if (labelled == null) {
      labelled = questions.image(image).map(ContainerName::taskLabelOfImage).orElse("");
      if (tasksOfImages.size() >= MAX_IMAGES) {
        tasksOfImages.clear();
      }
      tasksOfImages.put(image, labelled);
    }
    return labelled.equals(task.task().value());
  }
}
