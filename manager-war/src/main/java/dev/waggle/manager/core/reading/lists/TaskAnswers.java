package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Optional;

/** Tasks as clients see them. */
public final class TaskAnswers {
  private TaskAnswers() {}

  /** The task with the spec that it was made from, without the runtime, as Docker shows it. */
  public static Task forApi(ClusterState state, Task task) {
    return forApi(task, template(state, task));
  }

  /** Returns the task's template, the only input that {@link #forApi} takes from the state. */
  public static Optional<TaskSpec> template(ClusterState state, Task task) {
    return state.specOf(task).map(RetainedSpec::taskTemplate);
  }

  /** The same as {@link #forApi(ClusterState, Task)}, given the {@link #template}. */
  public static Task forApi(Task task, Optional<TaskSpec> template) {
    return task.withSpec(template.map(TaskSpec::withoutRuntime).orElse(TaskSpec.EMPTY))
        .withNetworksAttachments(
            task.networksAttachments()
                .map(all -> all.stream().map(TaskAnswers::withoutOptions).toList()));
  }

  /** Omits aliases and options, which are stored for the agent. Clients see them in the spec. */
  private static NetworkAttachment withoutOptions(NetworkAttachment on) {
    return new NetworkAttachment(on.network(), on.addresses(), Optional.empty(), Optional.empty());
  }
}
