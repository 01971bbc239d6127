package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Narrows a resource to the stack of the caller's key. For other callers it changes nothing. */
public record KeyScope(Optional<StackKey> key) {
  public static KeyScope of(Proposals proposals) {
    return new KeyScope(proposals.key());
  }

  public Optional<String> stack() {
    return key.map(StackKey::stack);
  }

  boolean sees(ClusterState state, Service service) {
    return key.stream().allMatch(own -> own.owns(state, service.spec().labelsOrEmpty()));
  }

  boolean sees(ClusterState state, Task task) {
    return key.stream()
        .allMatch(own ->
            state.specOf(task).filter(it -> own.owns(state, it.serviceLabels())).isPresent());
  }

  public Service service(ClusterState state, String reference) {
    return find("service", reference, References.service(state, reference), it -> sees(state, it));
  }

  Task task(ClusterState state, String reference) {
    return find("task", reference, References.task(state, reference), it -> sees(state, it));
  }

  private static <T> T find(String kind, String reference, Verdict<T> found, Predicate<T> isSeen) {
    T object = found.orThrow();
    if (!isSeen.test(object)) {
      throw new RejectedException(Rejection.notFound(kind, reference));
    }
    return object;
  }

  /** Lets a key send the command only for a run that it has made, or for a name that is free. */
  public Command<ServiceId> onRun(String name, boolean isNew, Command<ServiceId> command) {
    return key.isEmpty()
        ? command
        : Command.of(
            ServiceId::new,
            (draft, context) ->
                draft
                        .state()
                        .serviceNamed(name)
                        .map(run -> key.get().hasMade(draft.state(), run.spec().labelsOrEmpty()))
                        .orElse(isNew)
                    ? command.decide(draft, context)
                    : Verdict.refused(Rejection.notFound("run", Printable.cut(name, 63))));
  }

  /** Leaves out where kept values stand, so that they do not reach a job's log. */
  static Service withoutValues(Service service) {
    return service
        .withSpec(withoutValues(service.spec()))
        .withPreviousSpec(service.previousSpec().map(KeyScope::withoutValues));
  }

  static Task withoutValues(Task task) {
    return task.withSpec(task.spec().map(KeyScope::withoutValues));
  }

  private static ServiceSpec withoutValues(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.keySet().removeIf(key -> !key.matches("(com\\.docker\\.stack|dev\\.waggle)\\..*"));
    return spec.withLabels(labels)
        .withTaskTemplate(spec.taskTemplate().map(KeyScope::withoutValues));
  }

  /** Keeps what clients need to list tasks and to read their logs. */
  private static TaskSpec withoutValues(TaskSpec task) {
    ContainerSpec container = task.containerOrEmpty();
    return task.withLogDriver(Optional.empty())
        .withContainerSpec(
            TaskSpec.EMPTY
                .containerOrEmpty()
                .withImage(container.image())
                .withTty(container.tty()));
  }
}
