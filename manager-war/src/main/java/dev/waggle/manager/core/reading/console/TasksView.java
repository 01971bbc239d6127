package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.deciders.diagnosis.Attempt;
import dev.waggle.manager.core.deciders.diagnosis.Health;
import dev.waggle.manager.core.deciders.text.Texts;
import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.HealthSurvey;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SlotChain;
import dev.waggle.manager.core.state.slot.Place;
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

  static TasksView of(HealthSurvey survey, ViewQuery query) {
    return of(
        survey,
        query,
        query.service().map(name -> List.of(survey.service(name))).orElseGet(survey::services));
  }

  static TasksView of(HealthSurvey survey, ViewQuery query, List<ServiceHealth> services) {
    Optional<NodeId> node = query.node().map(survey::node);
    List<HealthSurvey.Placed> all = new ArrayList<>();
    for (ServiceHealth service : services) {
      for (Attempt attempt : service.replicas().attempts()) {
        if (query.earlier() || attempt.isCurrent()) {
          all.add(new HealthSurvey.Placed(service, attempt));
        }
      }
    }
    Window.Page<HealthSurvey.Placed> page =
        Window.paginate(
            query, all, one -> matches(survey, query, node, one), order(survey, query.sort()));
    return new TasksView(
        survey.index(),
        survey.frame(),
        page.window(),
        page.rows(one -> row(survey, one.service(), one.attempt())));
  }

  private static boolean matches(
      HealthSurvey survey, ViewQuery query, Optional<NodeId> node, HealthSurvey.Placed one) {
    Task task = one.attempt().task();
    return query.matchesHealth(one.attempt().health())
        && (node.isEmpty() || node.equals(task.nodeId()))
        && (query.slot().isEmpty() || query.slot().get() == task.slot())
        && (query.stack().isEmpty() || query.matchesStack(one.service().stack()))
        && (query.text().isEmpty()
            || query.matchesText(
                task.key(), name(survey, one.service(), task), nodeName(survey, task)));
  }

  private static Comparator<HealthSurvey.Placed> order(HealthSurvey survey, String key) {
    return switch (key) {
      case "state" -> Comparator.comparing(one -> one.attempt().health());
      case "node" -> {
        Map<Optional<NodeId>, String> names = new HashMap<>();
        yield Comparator.comparing(
            one ->
                names.computeIfAbsent(
                    one.attempt().task().nodeId(), id -> nodeName(survey, one.attempt().task())));
      }
      case "since" ->
          Comparator.<HealthSurvey.Placed, Instant>comparing(one -> one.attempt().since())
              .reversed();
      default ->
          Comparator.<HealthSurvey.Placed, String>comparing(one -> one.service().name())
              .thenComparingLong(one -> one.attempt().task().slot());
    };
  }

  private static String nodeName(HealthSurvey survey, Task task) {
    return task.nodeId().map(survey::nameOf).orElse("");
  }

  static String name(HealthSurvey survey, ServiceHealth service, Task task) {
    return service.name()
        + "."
        + (Place.isGlobal(service.service()) ? nodeName(survey, task) : Long.toString(task.slot()));
  }

  static Row row(HealthSurvey survey, ServiceHealth service, Attempt attempt) {
    Task task = attempt.task();
    List<Task> earlierFailures = SlotChain.earlierFailures(survey.state(), attempt);
    return new Row(
        task.key(),
        name(survey, service, task),
        service.name(),
        task.slot(),
        attempt.health(),
        state(survey, attempt),
        task.nodeId().map(survey::nameOf),
        survey.state().specOf(task).map(spec -> Texts.image(spec.taskTemplate())).orElse(""),
        attempt.since(),
        why(survey, service, attempt),
        SlotChain.tries(attempt, earlierFailures),
        SlotChain.of(survey, attempt, earlierFailures));
  }

  private static String state(HealthSurvey survey, Attempt attempt) {
    Task task = attempt.task();
    if (task.state().isTerminal()) {
      return task.state().apiName();
    }
    if (attempt.isWaiting() || task.desiredState() == TaskState.READY) {
      return "waiting";
    }
    if (Attempt.isLost(survey.state(), task)) {
      return "unknown";
    }
    return attempt.phase() == Attempt.Phase.STOPS ? "stopping" : task.state().apiName();
  }

  private static Optional<String> move(HealthSurvey survey, Task task) {
    if (survey.state().isMovingAway(task)) {
      return Optional.of("runs until the new task has taken over");
    }
    return task.bookkeeping()
        .move()
        .filter(TaskMove::open)
        .flatMap(move -> survey.state().tasks().get(move.from()))
        .map(old -> "moves here from " + nodeName(survey, old));
  }

  private static Optional<String> why(HealthSurvey survey, ServiceHealth service, Attempt attempt) {
    Task task = attempt.task();
    return switch (attempt.phase()) {
      case RUNS ->
          attempt
              .crashLoop()
              .map(loop -> "runs again after " + loop.count() + " failures")
              .or(() -> move(survey, task));
      case WAITS -> Optional.of(service.waiting(task).of(task));
      case RETRIES -> attempt.lastError(survey.state());
      case STARTS ->
          task.state() == TaskState.PREPARING
              ? task.status()
                  .message()
                  .filter(message -> !message.equals(task.state().apiName()))
                  .map(Texts::cut)
                  .or(() -> move(survey, task))
              : move(survey, task);
      case LOST -> Optional.of(nodeName(survey, task) + " is Down");
      default -> Texts.error(survey.state(), task);
    };
  }
}
