package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.reading.forecast.Moves.Move;
import dev.waggle.manager.core.reading.forecast.Plan.PlannedService;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The effect of a request on one service. Slots that behave the same without it are left out.
 *
 * @param moves the starts and stops in the slots that the request affects
 * @param waiting tasks that are pending only because of the request
 * @param waitingAnyway the number of other pending tasks
 * @param isBusy whether the service's tasks start or stop even without the request
 */
record ServiceEffect(
    ServiceTrace trace, List<Moves> moves, List<Task> waiting, int waitingAnyway, boolean isBusy) {

  /**
   * Compares two simulations.
   *
   * @param baseline the simulation without the request
   * @param waiting the service's pending tasks at the end
   * @param waitingAnyway its pending tasks without the request
   */
  static ServiceEffect of(
      ServiceTrace trace,
      ForecastTrace withRequest,
      ForecastTrace baseline,
      List<Task> waiting,
      List<Task> waitingAnyway) {
    Optional<ServiceTrace> other = baseline.of(trace.service().id());
    Map<TaskSlot, Moves> otherMoves = other.map(ServiceTrace::moves).orElse(Map.of());
    List<Moves> moves = new ArrayList<>();
    trace
        .moves()
        .forEach((taskSlot, own) -> {
          // For a drained or lost node, report all tasks, even those that an update would have
          // replaced later.
          boolean isVacated =
              own.stops().stream()
                  .map(Move::node)
                  .filter(withRequest.requestNodes()::contains)
                  .anyMatch(node -> NodeConditions.losesTasks(withRequest.latest(), node));
          if (isVacated || !own.haveSameSpecs(otherMoves.getOrDefault(taskSlot, Moves.none()))) {
            moves.add(own);
          }
        });
    SortedMap<TaskSlot, List<Task>> taskSlots = TaskSlot.group(trace.service(), waiting);
    waitingAnyway.forEach(task -> taskSlots.remove(TaskSlot.of(trace.service(), task)));
    List<Task> caused = taskSlots.values().stream().flatMap(List::stream).toList();
    return new ServiceEffect(
        trace, moves, caused, waiting.size() - caused.size(), !otherMoves.isEmpty());
  }

  Service service() {
    return trace.service();
  }

  Stream<Move> starts() {
    return moves.stream().flatMap(taskSlot -> taskSlot.starts().stream());
  }

  Stream<Move> stops() {
    return moves.stream().flatMap(taskSlot -> taskSlot.stops().stream());
  }

  boolean touchesTasks() {
    return !waiting.isEmpty() || starts().findAny().isPresent() || stops().findAny().isPresent();
  }

  int runningBefore() {
    return trace.initialNodes().size();
  }

  int runningAfter() {
    return trace.running().size();
  }

  /** How many tasks that ran, and that the service still wants, do not run in the end. */
  int lostTasks(ClusterState last) {
    if (!last.services().contains(service().id()) || service().spec().isJob()) {
      return 0;
    }
    long wanted =
        service().spec().isReplicated()
            ? service().spec().replicas()
            : runningAfter() + waiting.size();
    return (int) Math.max(0, Math.min(runningBefore(), wanted) - runningAfter());
  }

  PlannedService row(ClusterState first) {
    return new PlannedService(
        first.services().contains(service().id()) ? service().id().value() : "",
        service().name(),
        runningBefore(),
        runningAfter(),
        (int) starts().count(),
        (int) stops().count(),
        waiting.size(),
        trace.minRunning());
  }
}
