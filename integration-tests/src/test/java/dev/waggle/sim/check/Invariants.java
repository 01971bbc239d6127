package dev.waggle.sim.check;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.NetworkInvariants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks the invariants that must hold after every simulated event, under any fault. */
public final class Invariants {
  private final Simulation world;
  private final ReplicaChecks replicas;
  private final NodeChecks nodes;
  private final StartChecks starts;
  private final UpdateChecks updates;
  private final PayloadChecks payloads;
  private final Map<String, Set<TaskId>> attempts = new HashMap<>();
  private final List<PolicyCheck> policies = new ArrayList<>();
  private ClusterState newest = ClusterState.empty();
  private int checks;

  public Invariants(Simulation world) {
    this.world = world;
    this.replicas = new ReplicaChecks(this);
    this.nodes = new NodeChecks(world, this);
    this.starts = new StartChecks(world, this);
    this.updates = new UpdateChecks(this);
    this.payloads = new PayloadChecks(this);
  }

  /** A broken invariant, with all that is needed to look for the cause. */
  public static final class Broken extends AssertionError {
    private static final long serialVersionUID = 1L;

    public Broken(String what, Simulation world) {
      super(
          "seed "
              + world.seed()
              + ", at "
              + world.now()
              + " ms: "
              + what
              + "\n"
              + world.trace().tail());
    }
  }

  public void require(boolean holds, String what) {
    require(holds, () -> what);
  }

  /** Asserts an invariant, and builds the costly message only if it fails. */
  public void require(boolean holds, Supplier<String> what) {
    checks++;
    if (!holds) {
      throw new Broken(what.get(), world);
    }
  }

  public void add(PolicyCheck check) {
    policies.add(check);
  }

  public int checks() {
    return checks;
  }

  /** The newest committed state that any manager has applied. */
  public ClusterState newest() {
    return newest;
  }

  public void applied(SimManager manager, Applied applied) {
    ClusterState state = applied.state();
    replicas.compare(manager);
    if (state.appliedIndex() > newest.appliedIndex()) {
      require(state.clusterMillis() >= newest.clusterMillis(), "cluster time went back");
      ClusterState before = newest;
      newest = state;
      Step step = new Step(before, state, applied.events());
      forgetAttempts(step);
      applied.events().forEach(this::checkEvent);
      applied.events().stream()
          .flatMap(event -> event.after().stream())
          .forEach(object -> {
            if (object instanceof Task task) {
              checkSlot(task);
            }
          });
      touched(applied, state.services(), Task::serviceId).forEach(this::checkReplicas);
      state.updatingServices().stream()
          .flatMap(id -> state.services().get(id).stream())
          .forEach(service -> updates.checkPace(before, service));
      List<Node> due = touched(applied, state.nodes(), Task::nodeId);
      due.forEach(nodes::check);
      due.forEach(node -> ConsentChecks.check(this, node));
      due.forEach(starts::noteDown);
      policies.forEach(check -> check.applied(step));
      if (world.hasNetworks()) {
        List<String> doubles = NetworkInvariants.doubles(state.objects());
        require(doubles.isEmpty(), () -> "held twice: " + doubles);
        for (SimHost host : world.hosts()) {
          host.kernel().check(applied.events().stream().flatMap(event -> event.after().stream()));
        }
      }
    }
  }

  /** Returns all objects or, in a large swarm, those that changed or whose tasks did. */
  private <K extends Comparable<K>, V extends StoredObject> List<V> touched(
      Applied entry, Table<K, V> table, Function<Task, Optional<K>> keyOfTask) {
    if (!world.isLarge()) {
      return table.stream().toList();
    }
    Set<String> keys = new HashSet<>();
    for (ClusterEvent event : entry.events()) {
      keys.add(event.ref().key());
      if (event.after().orElse(null) instanceof Task task) {
        keyOfTask.apply(task).flatMap(table::get).ifPresent(owner -> keys.add(owner.key()));
      }
    }
    return table.stream().filter(object -> keys.contains(object.key())).toList();
  }

  /** Whether whole states are compared every few entries, and not only at the end. */
  boolean comparesWholeStates() {
    return !world.isLarge();
  }

  public void installed(SimManager manager) {
    replicas.compare(manager);
  }

  /** Forgets everything after this state, because the log was truncated there. */
  public void cutBackTo(ClusterState state) {
    newest = state;
    replicas.forget();
    attempts.clear();
    starts.cutBackTo(state);
  }

  /** Forgets all recorded state after a restore. */
  public void restored() {
    cutBackTo(ClusterState.empty());
  }

  public void elected(SimManager manager) {
    require(
        manager.appliedIndex() == manager.host().log().size(),
        "a leader lacks entries: " + manager.host());
  }

  private void checkEvent(ClusterEvent event) {
    if (event.after().orElse(null) instanceof Service after
        && event.before().orElse(null) instanceof Service before) {
      updates.checkRollback(before, after);
    }
    if (event.after().orElse(null) instanceof Node after
        && event.before().orElse(null) instanceof Node before) {
      nodes.checkDown(before, after);
    }
    starts.changed(event);
    payloads.changed(event, newest);
    if (event.after().orElse(null) instanceof Task after) {
      if (event.before().orElse(null) instanceof Task before) {
        checkTask(before, after);
        if (before.runningMove().isPresent() && after.desiredState() == TaskState.REMOVE) {
          attempts.values().forEach(made -> made.remove(after.id())); // the move was called off
        }
      } else if (after.bookkeeping().move().isEmpty()) {
        checkAttempts(after);
      }
    }
  }

  /**
   * Asserts that a slot gets at most 1 + MaxAttempts tasks per spec, across leader changes. Applies
   * only to restart policies without a window. Moves and handovers do not count.
   */
  private void checkAttempts(Task task) {
    Service service = task.serviceId().flatMap(newest.services()::get).orElseThrow();
    RestartPolicy policy = service.spec().taskTemplateOrEmpty().restartOrDefault();
    long max = policy.maxAttemptsOrZero();
    if (max == 0 || task.bookkeeping().handover().isPresent() || !policy.windowOrZero().isZero()) {

      return;
    }
    String slot =
        service.id()
            + " "
            + task.bookkeeping().specVersion()
            + " "
            + task.jobIteration()
            + " "
            + taskSlotOf(task);
    Set<TaskId> made = attempts.computeIfAbsent(slot, _ -> new TreeSet<>());
    if (task.bookkeeping().monitorPeriod().isPresent()) {
      made.clear(); // each update tries the slot anew
    }
    made.add(task.id());
    require(made.size() <= max + 1, made.size() + " attempts, not 1 + " + max + ": " + slot);
  }

  /**
   * A written spec has all attempts again. The restart of an outdated task spends that task's own.
   */
  private void forgetAttempts(Step step) {
    Stream.concat(
            step.put(Service.class).stream().filter(step::changesSpecOf),
            step.failed().stream()
                .flatMap(task ->
                    step
                        .serviceOf(task)
                        .filter(service -> TaskStaleness.isDirty(newest, service, task))
                        .stream()))
        .forEach(service -> attempts.keySet().removeIf(slot -> slot.startsWith(service.key())));
  }

  private void checkTask(Task before, Task after) {
    require(
        !after.state().isBefore(before.state()),
        () -> "observed state went back: " + before + " to " + after);
    require(
        !after.desiredState().isBefore(before.desiredState()),
        () -> "desired state went back: " + before + " to " + after);
    require(
        before.nodeId().isEmpty() || before.nodeId().equals(after.nodeId()),
        () -> "a bound task moved: " + before + " to " + after);
    require(before.slot() == after.slot(), () -> "a task left its slot: " + after);
  }

  private void checkSlot(Task task) {
    if (!wanted(task)) {
      return;
    }
    Optional<Service> service = task.serviceId().flatMap(newest.services()::get);
    TaskSlot taskSlot = taskSlotOf(task);
    List<Task> live =
        newest.tasksOf(task.serviceId().orElseThrow()).stream()
            .filter(other -> taskSlotOf(other).equals(taskSlot) && wanted(other))
            // The next run of a migration waits without a node while the last one finishes.
            .filter(other ->
                other.jobIteration().equals(task.jobIteration())
                    || !(other.state() == TaskState.PENDING || task.state() == TaskState.PENDING))
            .toList();
    boolean oneFollowsTheOther =
        live.size() == 2
            && service.filter(Invariants::startsFirst).isPresent()
            && live.stream().filter(t -> TaskStaleness.isDirty(newest, service.get(), t)).count()
                == 1;
    require(
        live.size() <= 1
            || oneFollowsTheOther
            || isMove(live)
            || isMove(live.stream().filter(t -> !Step.isUnplacedUpdate(t)).toList()),
        () -> live.size() + " tasks are wanted in slot " + taskSlot);
  }

  private static boolean isMove(List<Task> live) {
    return live.size() == 2
        && live.stream()
            .flatMap(next -> next.runningMove().stream())
            .anyMatch(move -> live.stream().anyMatch(old -> old.id().equals(move.from())));
  }

  /** Returns whether the service's update order or its rollback order is start-first. */
  static boolean startsFirst(Service service) {
    return service.spec().updateOrDefault().orderOrDefault() == UpdateOrder.START_FIRST
        || service.spec().rollbackOrDefault().orderOrDefault() == UpdateOrder.START_FIRST;
  }

  /** Returns the task's slot or node. Assumes a slot if its service no longer exists. */
  public TaskSlot taskSlotOf(Task task) {
    return task.serviceId()
        .flatMap(newest.services()::get)
        .map(service -> TaskSlot.of(service, task))
        .orElseGet(() -> TaskSlot.inSlot(task.slot()));
  }

  /** Returns whether the task is neither told to stop nor a completed job task. */
  public static boolean wanted(Task task) {
    return DesiredState.isWanted(task) && !DesiredState.isJobDone(task);
  }

  private void checkReplicas(Service service) {
    long wanted =
        newest.tasksOf(service.id()).stream()
            .filter(Invariants::wanted)
            .map(this::taskSlotOf)
            .distinct()
            .count();
    long allowed = allowed(service.spec().modeOrDefault());
    require(
        wanted <= allowed || RestoreHold.isActive(newest),
        () -> wanted + " slots wanted of " + allowed + " of " + service.name());
  }

  private long allowed(ServiceMode mode) {
    if (mode instanceof ServiceMode.Replicated replicated) {
      return replicated.replicas().orElse(1L);
    }
    return mode instanceof ServiceMode.ReplicatedJob job
        ? Math.min(job.maxConcurrentOrDefault(), job.totalCompletionsOrDefault())
        : newest.nodes().size();
  }

  /** Called when a container starts. */
  public void started(SimHost host, TaskId id) {
    policies.forEach(check -> check.started(host, id));
    starts.started(host, id);
  }

  /** Asserts that the statuses acknowledged to an agent are committed. */
  public void acknowledged(SimHost host, List<TaskStatusUpdate> reported) {
    for (TaskStatusUpdate update : reported) {
      // In a restored state the task may have no node yet, or another.
      Optional<Task> task =
          newest
              .tasks()
              .get(update.taskId())
              .filter(
                  t -> world.log().epochCount() == 1 || t.nodeId().equals(Optional.of(host.id())));
      require(
          task.filter(t -> t.state().isBefore(update.status().state())).isEmpty(),
          () -> "acknowledged to " + host + " and not written: " + update + ", but " + task);
    }
  }

  /** Waits for slow stops, then asserts that exactly the desired tasks run. */
  public void settled(ServiceId service) {
    world.await(
        "end of all that nobody wants",
        SimEngine.SLOW_STOP_TAKES + Budgets.ATTEMPT,
        () -> world.hosts().stream().allMatch(this::runsOnlyWhatIsWanted));
    for (Task task : newest.tasksOf(service)) {
      if (task.state() == TaskState.RUNNING && wanted(task)) {
        SimHost host = world.hostOf(task.nodeId().orElseThrow()).orElseThrow();
        require(host.containers().runs(task.id()), () -> "said to run and does not: " + task);
      }
    }
  }

  private boolean runsOnlyWhatIsWanted(SimHost host) {
    return !host.isPowered()
        || host.containers().running().stream()
                .flatMap(id -> newest.tasks().get(id).filter(Invariants::wanted).stream())
                .filter(task -> task.nodeId().equals(Optional.of(host.id())))
                .count()
            == host.containers().running().size();
  }
}
