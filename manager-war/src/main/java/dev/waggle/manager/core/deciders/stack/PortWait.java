package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.SiteLabels;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.model.stack.Baseline;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackStatus.Part;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A published TCP port that answered before the rollout, and on which a task does not listen. The
 * agents tell, as for a site: a connection proves nothing, since a node's relay accepts every one.
 *
 * @param endMillis when the wait becomes a failure
 * @param isOver whether the leader has seen that time come
 */
public record PortWait(Task task, PortConfig port, long endMillis, boolean isOver) {
  /** A program opens its ports one by one. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  /** One that listens nowhere is still starting. This leaves a deploy the time to go back. */
  private static final Duration GRACE_IF_SILENT = Duration.ofMinutes(5);

  /** Returns the service's wait that ends first. Only a rollout has one. */
  static Optional<PortWait> of(ClusterState state, Service service) {
    StackRevision revision =
        service
            .stack()
            .flatMap(name -> new Stack(state, name).newest())
            .filter(StackRevision::isRollingOut)
            .orElse(null);
    Baseline baseline = revision == null ? null : revision.baseline().orElse(null);
    if (revision == null || baseline == null) {
      return Optional.empty();
    }
    List<PortWait> waits = new ArrayList<>();
    for (PortConfig port : published(service).filter(baseline::awaits).toList()) {
      for (Task task : reporting(state, service).filter(one -> !listens(one, port)).toList()) {
        Duration grace =
            SiteLabels.of(service.spec())
                .grace()
                .orElse(listeners(task).isEmpty() ? GRACE_IF_SILENT : GRACE);
        long end =
            Math.max(task.bookkeeping().runningSinceMillis(), revision.createdMillis())
                + grace.toMillis();
        waits.add(new PortWait(task, port, end, end <= baseline.judgedMillis().orElse(0L)));
      }
    }
    return waits.stream().min(Comparator.comparingLong(PortWait::endMillis));
  }

  /** Returns the service's published ports on which a task is known to listen. */
  public static Stream<Long> answering(ClusterState state, Service service) {
    return published(service)
        .filter(port -> reporting(state, service).anyMatch(task -> listens(task, port)))
        .map(PortConfig::publishedPortOrZero);
  }

  /** Stores that a wait of the newest revision is over. Returns when the next one will be. */
  static OptionalLong judge(Draft draft, Stack stack, long nowMillis) {
    List<Long> ends =
        stack.services().stream()
            .flatMap(service -> of(stack.state(), service).stream())
            .filter(wait -> !wait.isOver)
            .map(PortWait::endMillis)
            .toList();
    if (ends.stream().anyMatch(end -> end <= nowMillis)) {
      // The stack may be a view of an earlier revision.
      StackRevision stored =
          new Stack(draft.state(), stack.name()).revision(stack.newestNumber()).orThrow();
      draft.put(stored.withBaseline(stored.baseline().map(one -> one.judgedAt(nowMillis))));
    }
    return ends.stream().mapToLong(end -> end).filter(end -> end > nowMillis).min();
  }

  /** Viewers read the text, so it quotes only ports. */
  Part applyTo(Part part) {
    String text =
        "port %s answered before, but a task does not listen on 0.0.0.0:%s"
            .formatted(port.publishedPortOrZero(), port.targetPortOrZero());
    String advice =
        ". Publish the port that it listens on. If it only starts slowly, give it a health check";
    return Part.of(
        part.id(),
        part.name(),
        isOver ? Rollout.FAILED : Rollout.PROGRESSING,
        part.ready(),
        part.wanted(),
        text + (isOver ? advice : " yet"),
        isOver ? Optional.of(task.key()) : Optional.empty());
  }

  /** The endpoint has the numbers that the manager has chosen. */
  private static Stream<PortConfig> published(Service service) {
    return service.endpoint().ports().orElse(List.of()).stream()
        .filter(port -> port.protocolOrDefault() == PortProtocol.TCP)
        .filter(port -> port.publishedPortOrZero() > 0);
  }

  /** A node that cannot tell fails nothing. */
  private static Stream<Task> reporting(ClusterState state, Service service) {
    return state
        .streamTasksOf(service.id())
        .filter(task -> task.state() == TaskState.RUNNING && DesiredState.isWanted(task))
        .filter(task -> task.status().containerBookkeeping().listeners().isPresent())
        .filter(task -> NodeConditions.isHeard(state, task));
  }

  private static List<Listener> listeners(Task task) {
    return task.status().containerBookkeeping().listeners().orElse(List.of());
  }

  private static boolean listens(Task task, PortConfig port) {
    return listeners(task).stream()
        .anyMatch(one -> one.port() == port.targetPortOrZero() && !one.isOnLoopback());
  }
}
