package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which container is which task's: the one whose id is known, whatever its name is now, and no
 * other, whatever its name is. Only where no id is known do name and labels decide. Shared between
 * threads.
 */
final class ContainerOwners {
  static final int MOST_IMAGES = 256;

  private final EngineQuestions questions;
  private final Map<TaskRef, String> ids = new ConcurrentHashMap<>();

  /** The task that the labels of an image tell of, by the image's id; an id is never used again. */
  private final Map<String, String> tasksOfImages = new ConcurrentHashMap<>();

  ContainerOwners(EngineQuestions questions) {
    this.questions = questions;
  }

  Optional<String> known(TaskRef task) {
    return Optional.ofNullable(ids.get(task));
  }

  /** Whether this is the id of some task's container. */
  boolean isKnown(String container) {
    return ids.containsValue(container);
  }

  /** The container was made for the task, or found to be the task's. */
  void know(TaskRef task, String container) {
    ids.put(task, container);
  }

  /** Somebody else knew it once; what this process has made or found itself counts more. */
  void recall(TaskRef task, String container) {
    ids.putIfAbsent(task, container);
  }

  /**
   * Takes a container in place of the known one, which is gone, if it was created for the task and
   * has not run.
   *
   * @param shown its inspect response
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
      know(task, EngineAnswers.id(shown));
    }
    return isSuccessor;
  }

  void forget(TaskRef task) {
    ids.remove(task);
  }

  /**
   * Whether a container that is labelled as the task's is the task's.
   *
   * @param listed as the engine lists it
   */
  boolean isOf(TaskRef task, JsonNode listed) {
    return known(task)
        .map(EngineAnswers.id(listed)::equals)
        .orElseGet(() -> ContainerName.isTasks(listed) && !isOfCopy(task, listed));
  }

  /** An image made of a task's container may be run by hand, under the container's old name. */
  private boolean isOfCopy(TaskRef task, JsonNode listed) {
    String image = listed.path("ImageID").asText("");
    if (image.isEmpty()) {
      return false;
    }
    String labelled = tasksOfImages.get(image);
    if (labelled == null) {
      labelled = questions.image(image).map(ContainerName::taskLabelOfImage).orElse("");
      if (tasksOfImages.size() >= MOST_IMAGES) {
        tasksOfImages.clear();
      }
      tasksOfImages.put(image, labelled);
    }
    return labelled.equals(task.task().value());
  }
}
