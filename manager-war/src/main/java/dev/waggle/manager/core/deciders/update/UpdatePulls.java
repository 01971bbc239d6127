package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.image.ImageAdmission;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.schedule.StoredImageFilter;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.validation.ImageReference;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The nodes that pull the image of one update run or move, and what they have reported. */
final class UpdatePulls {
  /** The most nodes that pull ahead at a time. Stalled pulls do not count. */
  static final int MAX_NODES = 20;

  /** How long a result holds at most. Then the node is asked again: images get pruned. */
  private static final long RESULT_MILLIS = 60_000;

  /** How often a waiting update looks again. A failure holds this much longer with each attempt. */
  private static final long RETRY_MILLIS = 5_000;

  /** The least time between two progress reports of a node, since each may cost a log entry. */
  private static final long PROGRESS_MILLIS = 4_000;

  private static final long NO_RUN = -1;

  private final String id;
  private final Service service;
  private final long run;
  private final Predicate<NodeId> takesTasks;
  private final Map<NodeId, NodePull> nodes = new LinkedHashMap<>();

  private long dueMillis = Long.MAX_VALUE;

  private static final class NodePull {
    private int attempt = 1;
    private boolean open = true;
    private boolean awaited;
    private Optional<PullReport> report = Optional.empty();
    private long reportMillis;

    private boolean is(PullReport.State state) {
      return report.filter(last -> last.state() == state).isPresent();
    }

    private long expiryMillis() {
      return reportMillis
          + (is(PullReport.State.MISSING)
              ? Math.min(RESULT_MILLIS, attempt * RETRY_MILLIS)
              : RESULT_MILLIS);
    }
  }

  UpdatePulls(String id, Service service, Predicate<NodeId> takesTasks) {
    this.id = id;
    this.service = service;
    this.run = runOf(service);
    this.takesTasks = takesTasks;
  }

  /**
   * Queues the nodes that have a task to replace and suit the new spec, in the order of the slots.
   */
  UpdatePulls queueOutdated(ClusterState state) {
    state.tasksOf(service.id()).stream()
        .filter(task ->
            DesiredState.isWanted(task)
                && TaskStaleness.isDirty(state, service, task)
                && TaskStaleness.nodeFitsNewSpec(state, service, task))
        .sorted(Comparator.comparing(task -> TaskSlot.of(service, task)))
        .flatMap(task -> task.nodeId().stream())
        .distinct()
        // A dependency may yet create a path, so those are checked in the slot's turn.
        .filter(node -> needsPull(state, node) && newBinds(state, node).isEmpty())
        .forEach(node -> nodes.put(node, new NodePull()));
    return this;
  }

  boolean isCurrent(ClusterState state) {
    return state
        .services()
        .get(service.id())
        .filter(stored -> imageOf(stored).equals(imageOf(service)))
        .filter(stored ->
            stored.bookkeeping().registryAuth().equals(service.bookkeeping().registryAuth()))
        .filter(stored -> runOf(stored) == run)
        .isPresent();
  }

  /** Whether these pulls were for a {@link CatchUp} that no longer waits. */
  boolean hasCaughtUp() {
    return run == NO_RUN && dueMillis == Long.MAX_VALUE;
  }

  private static long runOf(Service service) {
    return service.bookkeeping().updateRun().map(UpdateRun::number).orElse(NO_RUN);
  }

  private static String imageOf(Service service) {
    return service.spec().imageOrEmpty();
  }

  /** False if the node must not pull ahead, or if there is nothing to find out. */
  boolean needsPull(ClusterState state, NodeId node) {
    return !isForbidden(state, node)
        && (state.tasksOn(node).stream().noneMatch(task -> runsImage(state, task))
            || !newBinds(state, node).isEmpty());
  }

  /** The paths that the successor of a task with data would mount anew, and would not create. */
  private List<String> newBinds(ClusterState state, NodeId node) {
    List<String> binds = Successors.neededBinds(service.spec().taskTemplateOrEmpty());
    List<TaskData> old =
        (binds.isEmpty() ? List.<Task>of() : state.tasksOn(node))
            .stream()
                .filter(task -> task.serviceId().equals(Optional.of(service.id())))
                .filter(task -> !task.state().isTerminal())
                .map(task -> new TaskData(state, task))
                .filter(TaskData::followsData)
                .toList();
    // Only a task that has run shows that its paths exist.
    List<String> proven =
        old.stream()
            .filter(TaskData::hasRun)
            .flatMap(data -> Successors.neededBinds(state.templateOf(data.task())).stream())
            .toList();
    return old.isEmpty()
        ? List.of()
        : binds.stream().filter(path -> !proven.contains(path)).toList();
  }

  /** Neither image nor login reaches a node that the service's constraints exclude. */
  private boolean isForbidden(ClusterState state, NodeId node) {
    return state
        .nodes()
        .get(node)
        .filter(found -> ImageAdmission.meetsConstraints(found, service.spec()))
        .isEmpty();
  }

  private Optional<String> whyUnfit(ClusterState state, NodeId node) {
    return state
        .nodes()
        .get(node)
        .flatMap(
            found -> StoredImageFilter.refusal(state, found, service.spec().taskTemplateOrEmpty()));
  }

  private boolean runsImage(ClusterState state, Task task) {
    String image = imageOf(service);
    return task.state() == TaskState.RUNNING
        && task.serviceId().equals(Optional.of(service.id()))
        && state.templateOf(task).imageOrEmpty().equals(image)
        // A tag may have moved since an outdated task pulled it.
        && (ImageReference.hasDigest(image)
            || StoredImageName.isReserved(image)
            || !TaskStaleness.isDirty(state, service, task));
  }

  boolean takesTasks(NodeId node) {
    return takesTasks.test(node);
  }

  /**
   * Whether the node pulls, or is queued. A node that was drained or paused is no longer queued.
   */
  boolean isPulling(ClusterState state, NodeId node) {
    NodePull pull = nodes.get(node);
    return pull != null
        && pull.open
        && takesTasks(node)
        && state
            .nodes()
            .get(node)
            .filter(found ->
                pull.awaited || found.spec().availabilityOrDefault() == Availability.ACTIVE)
            .isPresent();
  }

  /** Returns the node's last report, however old. */
  Optional<PullReport> lastReport(NodeId node) {
    return Optional.ofNullable(nodes.get(node)).flatMap(pull -> pull.report);
  }

  /** Returns the node's recent result. Without one, orders a pull past the queue. */
  Optional<PullReport> await(ClusterState state, NodeId node, long nowMillis) {
    NodePull pull = nodes.computeIfAbsent(node, _ -> new NodePull());
    pull.awaited = true;
    if (!pull.open && nowMillis >= pull.expiryMillis()) {
      pull.open = true;
      pull.attempt++;
    }
    // A node that cannot run a stored image gets no order. It fails as at a registry without its
    // platform, so its old task stays.
    Optional<String> unfit = whyUnfit(state, node);
    if (pull.open && unfit.isPresent()) {
      pull.report =
          Optional.of(new PullReport(orderId(pull), PullReport.State.MISSING, unfit.get()));
      pull.reportMillis = nowMillis;
      pull.open = false;
    }
    return !pull.open && takesTasks(node) ? pull.report : Optional.empty();
  }

  /** Takes the report on the node's open order. Returns whether it is news. */
  boolean onReports(NodeId node, List<PullReport> reports, long nowMillis) {
    NodePull pull = nodes.get(node);
    if (pull == null || !pull.open) {
      return false;
    }
    Optional<PullReport> report =
        reports.stream()
            .filter(one -> one.order().equals(orderId(pull)))
            .findFirst()
            .filter(one ->
                one.hasEnded()
                    || pull.report.isEmpty()
                    || nowMillis >= pull.reportMillis + PROGRESS_MILLIS);
    if (report.isEmpty() || report.equals(pull.report)) {
      return false;
    }
    pull.report = report;
    pull.reportMillis = nowMillis;
    pull.open = !report.get().hasEnded();
    wake();
    return true;
  }

  private String orderId(NodePull pull) {
    return id + "." + pull.attempt;
  }

  Map<NodeId, PullOrder> orders(ClusterState state, Function<Service, List<String>> loginsOf) {
    Map<NodeId, PullOrder> orders = new LinkedHashMap<>();
    List<String> logins = loginsOf.apply(service);
    int room = MAX_NODES;
    for (Map.Entry<NodeId, NodePull> entry : nodes.entrySet()) {
      NodePull pull = entry.getValue();
      boolean counts = !pull.is(PullReport.State.STALLED);
      // A pull that has reported progress keeps its order.
      if ((room > 0 || pull.awaited || pull.report.isPresent())
          && isPulling(state, entry.getKey())) {
        room -= counts ? 1 : 0;
        orders.put(
            entry.getKey(),
            new PullOrder(
                orderId(pull),
                service.id(),
                run,
                imageOf(service),
                logins,
                newBinds(state, entry.getKey())));
      }
    }
    return orders;
  }

  /** Sets whether a slot waits for the image. Only then do reports cause a round. */
  void setWaiting(boolean waits, long nowMillis) {
    dueMillis = waits ? nowMillis + RETRY_MILLIS : Long.MAX_VALUE;
  }

  void wake() {
    if (dueMillis < Long.MAX_VALUE) {
      dueMillis = 0;
    }
  }

  long dueMillis() {
    return dueMillis;
  }

  boolean takeDue(long nowMillis) {
    boolean due = dueMillis <= nowMillis;
    if (due) {
      dueMillis = Long.MAX_VALUE;
    }
    return due;
  }
}
