package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.data.DataHints;
import dev.waggle.manager.core.deciders.image.ImageAccess;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.protocol.PullReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the slots that an update replaces in this round. A healthy task is stopped only if the
 * node of its replacement has the image. If that node cannot pull it, the slot gets a rejected task
 * and keeps the running one.
 */
final class ImageGate {
  /** Each preview ranks all nodes, so a round tries only this many sets of slots. */
  private static final int MAX_PREVIEWS = 6;

  /** How many nodes without the image a run tries to avoid, each at the cost of a rejected task. */
  private static final int MAX_AVOIDED = 20;

  private final Draft draft;
  private final DecisionContext context;
  private final MonitoredTasks monitored;
  private final UpdatePulls pulls;
  private final boolean settled;
  private final SortedSet<NodeId> awaited = new TreeSet<>();
  private int awaitedRank = Integer.MAX_VALUE;
  private boolean rejected;
  private boolean allFailed = true;

  ImageGate(Draft draft, DecisionContext context, MonitoredTasks monitored, ImagePulls all) {
    this.draft = draft;
    this.context = context;
    this.monitored = monitored;
    this.pulls = all.track(draft.state(), monitored.service(), context);
    this.settled = all.isSettled(draft.state());
  }

  /** Returns at most {@code room} of the waiting slots, which are sorted by rank. */
  List<SlotUpdate> admit(List<SlotUpdate> waiting, long room) {
    List<SlotUpdate> admitted = room == 0 ? List.of() : choose(waiting, room);
    pulls.setWaiting(admitted.size() < Math.min(room, waiting.size()), context.clusterMillis());
    return admitted;
  }

  /** Whether {@link #admit} has added a rejected task, which the run must count first. */
  boolean hasRejected() {
    return rejected;
  }

  /** Names an awaited node with its progress or error. Empty while the wait is short. */
  Optional<String> waitReason() {
    return awaited.stream()
        .flatMap(node ->
            pulls
                .lastReport(node)
                .filter(report -> allFailed || !report.hasEnded())
                .map(report -> Map.entry(node, report))
                .stream())
        .findFirst()
        .map(entry ->
            WaitMessage.forImage(
                draft.state(), monitored.service(), entry.getKey(), entry.getValue()));
  }

  private List<SlotUpdate> choose(List<SlotUpdate> waiting, long room) {
    List<SlotUpdate> candidates = new ArrayList<>();
    for (SlotUpdate slot : waiting) {
      // A start-first slot loses nothing by going, but would hold up the slots of quicker nodes.
      if (isPulling(slot) && !stopsFirst(slot) && waiting.size() > room) {
        await(slot, slot.keptOn().orElseThrow());
      } else {
        candidates.add(slot);
      }
    }
    candidates.sort(
        Comparator.comparing(SlotUpdate::rank)
            .thenComparing(this::isOnTroubledNode)
            .thenComparing(this::isPulling));
    for (int i = 0; i < MAX_PREVIEWS && !rejected; i++) {
      // A slot overtakes only those of its own rank, because the ranks limit what an update can
      // cost.
      List<SlotUpdate> batch =
          candidates.stream().limit(room).filter(slot -> slot.rank() <= awaitedRank).toList();
      Set<TaskSlot> blocked = blocked(batch);
      if (blocked.isEmpty()) {
        return batch;
      }
      candidates.removeIf(slot -> blocked.contains(slot.taskSlot()));
    }
    return List.of();
  }

  private void await(SlotUpdate slot, NodeId node) {
    awaited.add(node);
    allFailed &=
        slot.hasImageRejection(monitored.run())
            && pulls.lastReport(node).filter(ImageGate::isMissing).isPresent();
    awaitedRank = Math.min(awaitedRank, slot.rank());
  }

  private static boolean isMissing(PullReport report) {
    return report.state() == PullReport.State.MISSING;
  }

  /** False on a node without disk space, whose pull may never end. */
  private boolean isPulling(SlotUpdate slot) {
    return slot.keptOn()
        .filter(node -> pulls.isPulling(draft.state(), node))
        .flatMap(draft.state().nodes()::get)
        .filter(node -> !Impairment.lacksRoom(node))
        .isPresent();
  }

  private boolean stopsFirst(SlotUpdate slot) {
    return (slot.healthyTask().isPresent() || slot.keptOn().isPresent())
        && slot.overlapping(monitored.rules()).isEmpty();
  }

  private boolean isOnTroubledNode(SlotUpdate slot) {
    return slot.keptOn().filter(node -> !pulls.takesTasks(node)).isPresent()
        || slot.hasImageRejection(monitored.run());
  }

  /** Returns the slots of the batch that would stop a task for a node without the image. */
  private Set<TaskSlot> blocked(List<SlotUpdate> batch) {
    List<SlotUpdate> stopping = batch.stream().filter(this::stopsFirst).toList();
    if (stopping.isEmpty() || !settled) {
      return stopping.stream().map(SlotUpdate::taskSlot).collect(Collectors.toSet());
    }
    Map<TaskSlot, NodeId> targets = targets(batch);
    Set<TaskSlot> blocked = new HashSet<>();
    // A task that finds no node at first gets the room that one of the old tasks frees.
    boolean needsOldNodes = targets.size() < batch.size();
    for (SlotUpdate slot : stopping) {

      List<NodeId> needed =
          Stream.concat(
                  Stream.ofNullable(targets.get(slot.taskSlot())),
                  needsOldNodes ? slot.keptOn().stream() : Stream.empty())
              .toList();
      needed.stream()
          .filter(node -> !hasImage(slot, node))
          .findFirst()
          .ifPresent(node -> {
            blocked.add(slot.taskSlot());
            await(slot, node);
          });
    }
    return blocked;
  }

  /** Replaces the slots in a copy of the state, and asks the scheduler where the tasks would go. */
  private Map<TaskSlot, NodeId> targets(List<SlotUpdate> batch) {
    Service service = monitored.service();
    if (service.spec().isGlobal()) {
      return Map.of();
    }
    Draft copy = new Draft(draft.state());
    batch.forEach(slot -> slot.replace(copy, context, monitored.run(), monitored.rules()));
    new DataHints().decide(copy, context);
    return Scheduler.preview(copy, context, service.id(), pulls::takesTasks).stream()
        .filter(task -> task.nodeId().isPresent())
        .collect(
            Collectors.toMap(
                task -> TaskSlot.of(service, task), task -> task.nodeId().orElseThrow()));
  }

  private boolean hasImage(SlotUpdate slot, NodeId node) {
    if (!pulls.needsPull(draft.state(), node)) {
      return true;
    }
    Optional<PullReport> result = pulls.await(draft.state(), node, context.clusterMillis());
    if (pulls.isPulling(draft.state(), node)) {
      ImageAccess.allowPullAhead(draft, node, monitored.service().spec().imageOrEmpty());
    }
    result
        .filter(report -> isMissing(report) && isNewFailure(slot, node))
        .ifPresent(report -> {
          slot.rejectForImage(
              draft, context, monitored.run(), slot.taskSlot().node().orElse(node), report.text());
          rejected = true;
        });
    return result.filter(PullReport::hasImage).isPresent();
  }

  /**
   * A rejection makes the scheduler avoid its node, so the slot tries another if the run goes on.
   */
  private boolean isNewFailure(SlotUpdate slot, NodeId node) {
    if (!slot.hasImageRejection(monitored.run())) {
      return true;
    }
    Set<NodeId> avoided = Scheduler.nodesWithoutImage(draft.state(), monitored.service());
    return avoided.size() < MAX_AVOIDED
        && !avoided.contains(node)
        && !monitored.service().spec().isGlobal();
  }
}
