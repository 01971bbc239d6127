package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SlotChain;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.TaskMove;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The console's list of each slot's current tasks and, on request, its earlier ones. */
public record TasksView(long index, Frame frame, Window window, List<Row> rows)
    implements ViewAnswer {
  /**
   * One task.
   *
   * @param state Docker's task state, or waiting, stopping, unknown
   * @param tries the attempt number: one plus the failures directly before this task
   */
  public record Row(
      String id,
      String name,
      String service,
      long slot,
      Health health,
      String state,
      Optional<String> node,
      String image,
      Instant since,
      Optional<String> why,
      long tries,
      Optional<String> chain) {}

  static TasksView of(SwarmHealth swarmHealth, ViewQuery query) {
    return of(
        swarmHealth,
        query,
        query
            .service()
            .map(name -> List.of(swarmHealth.service(name)))
            .orElseGet(swarmHealth::services));
  }

  static TasksView of(SwarmHealth swarmHealth, ViewQuery query, List<ServiceHealth> services) {
    Optional<NodeId> node = query.node().map(swarmHealth::node);
    List<SwarmHealth.Placed> all = new ArrayList<>();
    for (ServiceHealth service : services) {
      for (Attempt attempt : service.replicas().attempts()) {
        if (query.earlier() || attempt.isCurrent()) {
          all.add(new SwarmHealth.Placed(service, attempt));
        }
      }
    }
    Window.Page<SwarmHealth.Placed> page =
        Window.paginate(
            query,
            all,
            one -> matches(swarmHealth, query, node, one),
            order(swarmHealth, query.sort()));
    return new TasksView(
        swarmHealth.index(),
        swarmHealth.frame(),
        page.window(),
        page.rows(one -> row(swarmHealth, one.service(), one.attempt())));
  }

  private static boolean matches(
      SwarmHealth swarmHealth, ViewQuery query, Optional<NodeId> node, SwarmHealth.Placed one) {
    Task task = one.attempt().task();
    return query.matchesHealth(one.attempt().health())
        && (node.isEmpty() || node.equals(task.nodeId()))
        && (query.slot().isEmpty() || query.slot().get() == task.slot())
        && (query.stack().isEmpty() || query.matchesStack(one.service().stack()))
        && (query.text().isEmpty()
            || query.matchesText(
                task.key(), name(swarmHealth, one.service(), task), nodeName(swarmHealth, task)));
  }

  private static Comparator<SwarmHealth.Placed> order(SwarmHealth swarmHealth, String key) {
    return switch (key) {
      case "state" -> Comparator.comparing(one -> one.attempt().health());
      case "node" -> {
        Map<Optional<NodeId>, String> names = new HashMap<>();
        yield Comparator.comparing(one ->
            names.computeIfAbsent(
                one.attempt().task().nodeId(), _ -> nodeName(swarmHealth, one.attempt().task())));
      }
      case "since" ->
          Comparator.<SwarmHealth.Placed, Instant>comparing(one -> one.attempt().since())
              .reversed();
      default ->
          Comparator.<SwarmHealth.Placed, String>comparing(one -> one.service().name())
              .thenComparingLong(one -> one.attempt().task().slot());
    };
  }

  private static String nodeName(SwarmHealth swarmHealth, Task task) {
    return task.nodeId().map(swarmHealth::nameOf).orElse("");
  }

  static String name(SwarmHealth swarmHealth, ServiceHealth service, Task task) {
    return service.name()
        + "."
        + (TaskSlot.isGlobal(service.service())
            ? nodeName(swarmHealth, task)
            : Long.toString(task.slot()));
  }

  static Row row(SwarmHealth swarmHealth, ServiceHealth service, Attempt attempt) {
    Task task = attempt.task();
    List<Task> earlierFailures = SlotChain.earlierFailures(swarmHealth.state(), attempt);
    return new Row(
        task.key(),
        name(swarmHealth, service, task),
        service.name(),
        task.slot(),
        attempt.health(),
        state(swarmHealth, attempt),
        task.nodeId().map(swarmHealth::nameOf),
        swarmHealth.state().specOf(task).map(spec -> Texts.image(spec.taskTemplate())).orElse(""),
        attempt.since(),
        why(swarmHealth, service, attempt),
        SlotChain.tries(attempt, earlierFailures),
        SlotChain.of(swarmHealth, attempt, earlierFailures));
  }

  private static String state(SwarmHealth swarmHealth, Attempt attempt) {
    Task task = attempt.task();
    if (task.state().isTerminal()) {
      return task.state().apiName();
    }
    if (attempt.isWaiting() || task.desiredState() == TaskState.READY) {
      return "waiting";
    }
    if (Attempt.isLost(swarmHealth.state(), task)) {
      return "unknown";
    }
    return switch (attempt.phase()) {
      case STOPS -> "stopping";
      case UNHEALTHY -> "unhealthy";
      default -> task.state().apiName();
    };
  }

  private static Optional<String> move(SwarmHealth swarmHealth, Task task) {
    if (swarmHealth.state().isMovingAway(task)) {
      return Optional.of("runs until the new task has taken over");
    }
    return task.bookkeeping()
        .move()
        .filter(TaskMove::open)
        .flatMap(move -> swarmHealth.state().tasks().get(move.from()))
        .map(old -> "moves here from " + nodeName(swarmHealth, old));
  }

  private static Optional<String> why(
      SwarmHealth swarmHealth, ServiceHealth service, Attempt attempt) {
    Task task = attempt.task();
    return switch (attempt.phase()) {
      case RUNS ->
          attempt
              .crashLoop()
              .map(loop -> "runs again after " + loop.count() + " failures")
              .or(() -> move(swarmHealth, task));
      case UNHEALTHY ->
          Optional.of(
              attempt.fate()
                  + Texts.error(swarmHealth.state(), task).map(why -> "; " + why).orElse(""));
      case WAITS -> Optional.of(service.waiting(task).of(task));
      case RETRIES -> attempt.lastError(swarmHealth.state());
      case STARTS ->
          task.state() == TaskState.PREPARING
              ? task.status()
                  .message()
                  .filter(message -> !message.equals(task.state().apiName()))
                  .map(Texts::cut)
                  .or(() -> move(swarmHealth, task))
              : move(swarmHealth, task);
      case LOST -> Optional.of(nodeName(swarmHealth, task) + " is Down");
      default -> Texts.error(swarmHealth.state(), task);
    };
  }
}
