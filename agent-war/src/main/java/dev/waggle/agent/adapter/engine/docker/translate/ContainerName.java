package dev.waggle.agent.adapter.engine.docker.translate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskName;
import dev.waggle.protocol.AssignedTask;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The name and labels that identify a task's container. */
public final class ContainerName {
  public static final String TASK_LABEL = "com.docker.swarm.task.id";
  public static final String NODE_LABEL = "com.docker.swarm.node.id";
  private static final String PREFIX = "com.docker.swarm.";

  private ContainerName() {}

  /** {@code service.slot.task}; where there is no slot, the node takes its place. */
  public static String of(AssignedTask assigned) {
    Task task = assigned.task();
    return task.name()
        .filter(name -> !name.isEmpty())
        .orElseGet(() -> task.fullName(assigned.serviceName()));
  }

  /** The spec's labels, then the task's, then the system's, which always win. */
  static SortedMap<String, String> labels(AssignedTask assigned) {
    Task task = assigned.task();
    SortedMap<String, String> labels = new TreeMap<>();
    task.spec().ifPresent(s -> labels.putAll(s.containerOrEmpty().labels().orElse(Map.of())));
    labels.putAll(task.labels());
    labels.put(PREFIX + "task", "");
    labels.put(TASK_LABEL, task.id().value());
    labels.put(TaskName.LABEL, of(assigned));
    task.nodeId().ifPresent(node -> labels.put(NODE_LABEL, node.value()));
    task.serviceId().ifPresent(service -> labels.put(PREFIX + "service.id", service.value()));
    labels.put(PREFIX + "service.name", assigned.serviceName());
    return Collections.unmodifiableSortedMap(labels);
  }

  /** Returns the task that a listed container's labels name, if any. */
  public static Optional<TaskRef> taskOf(JsonNode summary) {
    String node = summary.path("Labels").path(NODE_LABEL).asText("");
    String task = summary.path("Labels").path(TASK_LABEL).asText("");
    return Ids.isWellFormed(node) && Ids.isWellFormed(task)
        ? Optional.of(new TaskRef(new NodeId(node), new TaskId(task)))
        : Optional.empty();
  }

  /** Returns the task id that {@code docker commit} copied into an image, or an empty string. */
  public static String taskLabelOfImage(JsonNode image) {
    return image.path("Config").path("Labels").path(TASK_LABEL).asText("");
  }

  public static boolean isTaskContainer(JsonNode summary) {
    return TaskName.matches(
        summary.path("Names").valueStream().map(JsonNode::asText).toList(),
        summary.path("Labels").path(TaskName.LABEL).asText(""));
  }
}
