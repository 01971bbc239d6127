package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Drift;
import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.FailureAction;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.DataHistory;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The revision that an automatic rollback undoes.
 *
 * @param stack has that revision as its newest
 */
public record FailedRelease(Stack stack) {
  public static FailedRelease of(Stack stack, long revision) {
    return new FailedRelease(
        new Overlap(stack)
            .asOf(revision)
            .orElseThrow(() ->
                RejectedException.conflict(
                    "revision %s is no longer the newest of stack %s: nothing was rolled back. Choose a revision from \"waggle stack history\""
                        .formatted(revision, stack.name()))));
  }

  /** Returns the services that others have changed since the target. They do not go back. */
  public List<String> ofOthers(StackRevision target) {
    return Drift.of(stack, target).stream()
        .map(StackPlan.Change::name)
        .filter(stack.newest().orElseThrow().leftOver()::contains)
        .toList();
  }

  /** A new version may convert its data as it starts, and the old one then fails or damages it. */
  void requireUnconvertedData(StackRevision target, List<ServiceSpec> restored) {
    Map<String, DataHistory.User> users =
        DataUse.users(stack.services().stream().map(Service::spec).toList(), List.of());
    List<String> risks = new ArrayList<>();
    DataUse.users(restored, List.of())
        .forEach((name, old) -> {
          Set<String> data = new TreeSet<>(dataOf(old));
          data.retainAll(dataOf(users.get(name)));
          users.keySet().stream()
              .filter(other -> !other.equals(name))
              .forEach(other -> dataOf(users.get(other)).forEach(data::remove));
          if (!data.isEmpty()
              && stack.service(name).filter(now -> hasTriedNewImage(now, target)).isPresent()) {
            risks.add(name + " on " + Printable.line(Words.names(List.copyOf(data))));
          }
        });
    if (!risks.isEmpty()) {
      throw RejectedException.badParameter(
          "a new image has started, and may have converted its data: %s. Mend the cause and deploy again. If the old image can read that data, or you have restored it, run \"waggle stack rollback %s %s\". To go back next time, give --rollback-on-failure"
              .formatted(String.join("; ", risks), stack.name(), target.number()));
    }
  }

  private static List<String> dataOf(DataHistory.@Nullable User user) {
    return user == null ? List.of() : user.writes().stream().map(DataHistory.Write::data).toList();
  }

  /** False if the service's own failure action asks for the way back. */
  private boolean hasTriedNewImage(Service service, StackRevision target) {
    String image = service.spec().imageOrEmpty();
    return service.spec().updateOrDefault().failureActionOrDefault() != FailureAction.ROLLBACK
        && !target.specOf(service.name()).orElseThrow().imageOrEmpty().equals(image)
        && stack
            .state()
            .streamTasksOf(service.id())
            .filter(task -> !task.state().isBefore(TaskState.STARTING))
            .filter(task -> task.state() != TaskState.REJECTED)
            // The successor of a rejected task is shut down before it starts.
            .filter(task ->
                task.state() != TaskState.SHUTDOWN || task.status().containerStatus().isPresent())
            .anyMatch(task ->
                stack.state().templateOf(task).containerOrEmpty().imageOrEmpty().equals(image));
  }
}
