package dev.waggle.agent.core.node;

import dev.waggle.agent.core.assign.AssignResult;
import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.assign.AssignmentReducer;
import dev.waggle.agent.core.assign.FollowedEpoch;
import dev.waggle.agent.core.report.StatusOutbox;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ListenerWatch;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ManagerMessage.NodesGone;
import dev.waggle.protocol.data.DataGuard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The state of all tasks on this node. It turns events from the managers, the engine and the clock
 * into effects. Deterministic, and confined to the thread of its owner.
 */
public final class NodeTasks {
  /** How often the engine is asked which containers there are. */
  public static final long LIST_MILLIS = 60_000;

  /** How often running containers are polled, in case an engine event was lost. */
  public static final long POLL_MILLIS = 10_000;

  private final SortedMap<TaskId, TaskRunner> runners = new TreeMap<>();
  private final Set<TaskId> strays = new TreeSet<>();

  /** Tasks from before a restore of the swarm (an earlier epoch) that the restored swarm lacks. */
  private final Set<TaskId> ofEarlierEpoch = new TreeSet<>();

  private final Orphans orphans = new Orphans();
  private final StatusOutbox outbox = new StatusOutbox();
  private final FollowedEpoch followedEpoch = new FollowedEpoch();
  private AssignedWork work;
  private Optional<Fence> refusingFence = Optional.empty();

  /** Starts from the saved tasks and the highest fence, by which deposed leaders are detected. */
  public NodeTasks(Optional<Fence> highest, Collection<LocalTask> stored) {
    Map<TaskId, AssignedTask> assigned = new TreeMap<>();
    for (LocalTask task : stored) {
      runners.put(task.id(), new TaskRunner(task));
      if (!task.withdrawn()) {
        assigned.put(task.id(), task.assigned());
      }
    }
    work = AssignedWork.resumed(highest, assigned);
  }

  /** Takes the tasks that have containers with this node's label, and removes unknown ones. */
  public List<Effect> onListed(Collection<TaskId> containers) {
    strays.addAll(containers);
    return removeStrays();
  }

  /** Replaces the list of other nodes' containers on this engine. */
  public List<Effect> onOtherNodesListed(Map<NodeId, Set<TaskId>> containers) {
    return orphans.onListed(containers, runners.keySet());
  }

  /** Other nodes of which the engine has containers, in the order of their ids. */
  public List<NodeId> otherNodes() {
    return orphans.nodes();
  }

  /** Removes the containers of nodes that the leader reports as gone from the swarm. */
  public List<Effect> onNodesGone(NodesGone message) {
    return AssignmentReducer.isAdmitted(work, message.fence())
        ? orphans.onNodesGone(message.nodes(), runners.keySet())
        : List.of();
  }

  /** Starts a new session, in which every status is reported again. */
  public void sessionStarted() {
    work = work.inNewSession();
    for (TaskRunner runner : runners.values()) {
      runner.report(outbox, Long.MIN_VALUE);
    }
  }

  /** Handles a message from the session's assignment stream. */
  public List<Effect> onMessage(ManagerMessage message, Tick now) {
    if (message instanceof ManagerMessage.Complete complete) {
      return assign(complete.set(), now);
    }
    if (message instanceof ManagerMessage.Incremental incremental) {
      return assign(incremental.change(), now);
    }
    if (message instanceof NodesGone gone) {
      return onNodesGone(gone);
    }
    if (message instanceof ManagerMessage.KeepAlive) {
      onLeaderMessage();
    }
    return List.of(); // all else is not about tasks
  }

  /** Applies the complete set with which a session starts. */
  public List<Effect> assign(AssignmentSet set, Tick now) {
    List<Effect> effects = new ArrayList<>(handleResult(AssignmentReducer.apply(work, set), now));
    effects.addAll(removeStrays());
    return effects;
  }

  public List<Effect> assign(AssignmentChange change, Tick now) {
    return handleResult(AssignmentReducer.apply(work, change), now);
  }

  /** Withdraws all tasks and forgets the swarm, after the node has left it. */
  public List<Effect> onSwarmLeft(Tick now) {
    List<Effect> effects = new ArrayList<>();
    for (TaskRunner runner : List.copyOf(runners.values())) {
      runner.withdraw(now, effects, outbox);
    }
    work = AssignedWork.resumed(Optional.empty(), Map.of());
    effects.add(new Effect.StoreFence(Optional.empty()));
    refusingFence = Optional.empty();
    orphans.forgetSwarm();
    return effects;
  }

  /**
   * Drops saved tasks and fences of another node or swarm. They come from corrupt files of versions
   * without checksums. Nothing is stopped: the managers resend what should run here.
   */
  public List<Effect> dropForeign(NodeId self, ClusterId swarm) {
    List<Effect> effects = new ArrayList<>();
    for (LocalTask task : tasks().values()) {
      if (!task.withdrawn() && !task.assigned().task().nodeId().equals(Optional.of(self))) {
        runners.remove(task.id());
        effects.add(new Effect.Forget(task.id()));
      }
    }
    Optional<Fence> highest = work.highest().filter(fence -> fence.swarm().equals(swarm));
    if (!highest.equals(work.highest())) {
      effects.add(new Effect.StoreFence(highest));
    }
    Map<TaskId, AssignedTask> assigned = new TreeMap<>(work.tasks());
    assigned.keySet().retainAll(runners.keySet());
    work = AssignedWork.resumed(highest, assigned);
    return effects;
  }

  /** Returns the node ids of all tasks that are not withdrawn: one, unless files are corrupt. */
  public Set<NodeId> nodes() {
    return runners.values().stream()
        .map(TaskRunner::task)
        .filter(task -> !task.withdrawn())
        .flatMap(task -> task.assigned().task().nodeId().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Handles the outcome or progress of an action. */
  public List<Effect> onOutcome(TaskId task, TaskAction action, StepOutcome outcome, Tick now) {
    List<Effect> effects = new ArrayList<>();
    TaskRunner runner = runners.get(task);
    if (runner != null && runner.onOutcome(action, outcome, now, effects, outbox)) {
      runners.remove(task);
      outbox.forget(task);
      effects.add(new Effect.Forget(task));
      if (ofEarlierEpoch.remove(task) || runner.task().assigned().data().isPresent()) {
        allowStarts(now, effects);
      }
      AssignedTask reassigned = work.tasks().get(task);
      if (reassigned != null) {
        begin(reassigned, now, effects);
      }
    }
    return effects;
  }

  /** Handles an inspection result that no action requested. Empty means no container. */
  public List<Effect> onInspected(TaskId task, Optional<ContainerView> container, Tick now) {
    List<Effect> effects = new ArrayList<>();
    TaskRunner runner = runners.get(task);
    if (runner != null) {
      runner.onInspected(container, now, effects, outbox);
    }
    return effects;
  }

  /**
   * Returns the tasks to inspect: those that are starting, those that should run but are stopped or
   * unhealthy, and those that have ended but whose container runs.
   *
   * @param running for each task with a running container, false if it is known to be unhealthy
   */
  public List<TaskId> toInspect(Map<TaskId, Boolean> running) {
    return runners.values().stream()
        .map(TaskRunner::task)
        .filter(task ->
            task.state() == TaskState.STARTING
                || task.state() == TaskState.RUNNING && !running.getOrDefault(task.id(), false)
                || task.state().isTerminal() && running.containsKey(task.id()))
        .map(LocalTask::id)
        .toList();
  }

  /**
   * Advances the tasks whose retry or next inspection is due. The first call resumes saved tasks.
   */
  public List<Effect> tick(Tick now) {
    List<Effect> effects = new ArrayList<>();
    runners.values().forEach(runner -> runner.step(now, effects, outbox));
    return effects;
  }

  /** Adds what the running tasks listen on to their statuses. */
  public List<Effect> watchListeners(ListenerWatch watch, Tick now) {
    List<Effect> effects = new ArrayList<>();
    watch.retain(runners.keySet());
    runners.values().forEach(runner -> runner.watchListeners(watch, now, effects, outbox));
    return effects;
  }

  /** When {@link #tick} next has something to do; in milliseconds of the clock of the ticks. */
  public OptionalLong nextWakeUp() {
    return runners.values().stream()
        .map(TaskRunner::wakeUpAt)
        .flatMapToLong(OptionalLong::stream)
        .min();
  }

  public void onLeaderMessage() {
    if (work.sequence().isPresent()) {
      followedEpoch.onLeaderMessage();
    }
  }

  public void refusedByLaterEpoch(Tick now) {
    followedEpoch.onRefused(now.millis());
  }

  /** Cancels the pending switch to a later epoch. */
  public void stayInEpoch() {
    followedEpoch.onLeaderMessage();
  }

  /** Lowers the fence to that epoch's start. No task stops until its leader sends assignments. */
  public List<Effect> revertToEpoch(long epoch) {
    Optional<Fence> start = work.highest().map(held -> new Fence(held.swarm(), epoch, 0, 0));
    work = AssignedWork.resumed(start, work.tasks());
    followedEpoch.onLeaderMessage();
    return List.of(new Effect.StoreFence(start));
  }

  /** The only epoch of the swarm whose managers this node follows now; empty if any is. */
  public OptionalLong requiredEpoch(Tick now) {
    return followedEpoch.requiredEpoch(work.highest(), now.millis());
  }

  /** Refuses new tasks while an earlier epoch's still run, as addresses and ports may clash. */
  public Optional<String> whyNotReady() {
    return ofEarlierEpoch.stream().anyMatch(runners::containsKey)
        ? Optional.of("the node is stopping containers that the restored swarm does not know")
        : Optional.empty();
  }

  public StatusOutbox outbox() {
    return outbox;
  }

  /** Sequence of the last assignment message taken in this session; 0 before the first. */
  public long sequence() {
    return work.sequence().orElse(0);
  }

  /** Returns the held fence if the leader's last assignment was refused as stale. */
  public Optional<Fence> refusingFence() {
    return refusingFence;
  }

  public Optional<LocalTask> task(TaskId id) {
    return Optional.ofNullable(runners.get(id)).map(TaskRunner::task);
  }

  public SortedMap<TaskId, LocalTask> tasks() {
    SortedMap<TaskId, LocalTask> tasks = new TreeMap<>();
    runners.forEach((id, runner) -> tasks.put(id, runner.task()));
    return tasks;
  }

  public AssignedWork work() {
    return work;
  }

  private List<Effect> handleResult(AssignResult reduction, Tick now) {
    return switch (reduction) {
      case AssignResult.Refused lower -> {
        refusingFence = Optional.of(lower.held());
        yield List.of();
      }
      case AssignResult.Gap _ -> List.of(new Effect.Resync());
      case AssignResult.Applied applied -> applyWork(applied, now);
    };
  }

  private List<Effect> applyWork(AssignResult.Applied applied, Tick now) {
    List<Effect> effects = new ArrayList<>();
    if (!applied.work().highest().equals(work.highest())) {
      effects.add(new Effect.StoreFence(applied.work().highest()));
    }
    if (!applied.work().highest().map(Fence::epoch).equals(work.highest().map(Fence::epoch))) {
      ofEarlierEpoch.addAll(applied.withdrawn());
    }
    work = applied.work();
    followedEpoch.onLeaderMessage();
    refusingFence = Optional.empty();
    for (TaskId id : applied.withdrawn()) {
      Optional.ofNullable(runners.get(id)).ifPresent(r -> r.withdraw(now, effects, outbox));
    }
    for (TaskId id : applied.changed()) {
      AssignedTask assigned = work.tasks().get(id);
      TaskRunner runner = runners.get(id);
      if (runner == null && assigned != null) {
        begin(assigned, now, effects);
      } else if (runner != null && assigned != null) {
        runner.assign(assigned, now, effects, outbox);
      }
    }
    allowStarts(now, effects);
    return effects;
  }

  private void allowStarts(Tick now, List<Effect> effects) {
    if (work.complete()) {
      runners.values().forEach(runner -> allowStart(runner, now, effects));
    }
  }

  /** A swarm cannot wait for a writer that it does not know, as after a restore. The node does. */
  private void allowStart(TaskRunner runner, Tick now, List<Effect> effects) {
    if (runner.task().assigned().data().filter(this::mayHaveUnknownWriter).isPresent()) {
      runner.step(now, effects, outbox);
    } else {
      runner.allowStart(now, effects, outbox);
    }
  }

  /** A restart forgets which tasks are of an earlier epoch, but not that they are withdrawn. */
  private boolean mayHaveUnknownWriter(DataGuard data) {
    return whyNotReady().isPresent()
        || runners.values().stream()
            .map(TaskRunner::task)
            .filter(task -> task.withdrawn() && !task.state().isTerminal())
            .flatMap(task -> task.assigned().data().stream())
            .anyMatch(other -> !Collections.disjoint(other.pinned(), data.pinned()));
  }

  private void begin(AssignedTask assigned, Tick now, List<Effect> effects) {
    TaskRunner runner = TaskRunner.begin(assigned);
    runners.put(assigned.id(), runner);
    effects.add(new Effect.Store(runner.task()));
    allowStart(runner, now, effects);
  }

  private List<Effect> removeStrays() {
    if (!work.complete()) {
      return List.of();
    }
    strays.removeAll(runners.keySet());
    List<Effect> effects = new ArrayList<>();
    strays.forEach(id -> effects.add(new Effect.RemoveStray(id)));
    strays.clear();
    return effects;
  }
}
