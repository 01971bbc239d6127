package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.object.Task;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds tasks by the name or id of their container. */
public final class ContainerLookup {
  /** At least six digits: shorter words such as "db" or "cafe" are meant as names. */
  private static final Pattern ID_PREFIX = Pattern.compile("[0-9a-f]{6,64}");

  private ContainerLookup() {}

  /** Returns the tasks whose container has this name or id prefix. An id scans all tasks. */
  public static List<Task> tasksOf(ClusterState state, String reference) {
    String name = reference.startsWith("/") ? reference.substring(1) : reference;
    Stream<Task> found =
        ID_PREFIX.matcher(reference).matches()
            ? state.tasks().stream().filter(task -> hasId(task, reference))
            : References.taskNamed(state, name).stream();
    return found.filter(task -> task.nodeId().isPresent()).toList();
  }

  private static boolean hasId(Task task, String prefix) {
    return task.status()
        .containerStatus()
        .filter(it -> it.containerId().startsWith(prefix))
        .isPresent();
  }
}
