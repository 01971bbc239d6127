package dev.waggle.manager.core;

import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.serviceId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.deciders.orchestrator.ConstraintEnforcer;
import dev.waggle.manager.core.deciders.orchestrator.GlobalOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedJobOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedOrchestrator;
import dev.waggle.manager.core.deciders.reap.TaskReaper;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.DelayedStart;
import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.CheckedScheduler;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.update.RollingUpdater;
import dev.waggle.manager.core.leader.Deadlines;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.service.JobIteration;
import dev.waggle.model.object.service.JobStatus;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Runs the real deciders in order, with fake agents and virtual time. Rounds look only at what the
 * last entry changed, as a leader's rounds do.
 */
final class DeciderWorld {
  private static final long TERM = 1;
  private static final int MAX_ROUNDS = 100;

  private final TestContext context = new TestContext(1_000);
  private final Set<NodeId> sessions = new TreeSet<>();
  private final Deadlines deadlines = new Deadlines();
  private final List<Decider> deciders;
  private long lastRoundMillis;

  private static List<Decider> deciders(Decider scheduler) {
    return List.of(
        new ConstraintEnforcer(),
        new ReplicatedOrchestrator(),
        new GlobalOrchestrator(),
        new ReplicatedJobOrchestrator(),
        new RollingUpdater(),
        new Orphaning(),
        new DelayedStart(),
        new CrashLoop(),
        scheduler,
        new TaskReaper());
  }

  /** The node of each task whose container runs. Only the agents change it. */
  private final Map<TaskId, NodeId> containers = new TreeMap<>();

  private ClusterState state;
  private List<ClusterEvent> unseen = new ArrayList<>();

  DeciderWorld(ClusterState state) {
    this(state, sessions -> new CheckedScheduler(sessions));
  }

  /** Takes a scheduler factory, which gets a predicate for the nodes with a session. */
  DeciderWorld(ClusterState state, Function<Predicate<NodeId>, Decider> scheduler) {
    this.state = state;
    state.nodes().keys().forEach(sessions::add);
    deciders = deciders(scheduler.apply(sessions::contains));
    deadlines.rebuild(state);
  }

  ClusterState state() {
    return state;
  }

  long now() {
    return context.clusterMillis();
  }

  Map<TaskId, NodeId> containers() {
    return containers;
  }

  boolean isReachable(NodeId node) {
    return sessions.contains(node);
  }

  /** Runs one round: the incoming changes, then the deciders, then one commit. */
  void round(Consumer<Draft> incoming) {
    Draft draft = new Draft(state);
    unseen.forEach(draft::markDirty);
    deadlines.markDue(draft, lastRoundMillis, now());
    lastRoundMillis = now();
    incoming.accept(draft);
    deciders.forEach(decider -> decider.decide(draft, context));
    unseen = new ArrayList<>();
    if (!draft.isUnchanged()) {
      Applied applied =
          StateReducer.apply(
              state, state.appliedIndex() + 1, TERM, draft.toTransaction(TERM, now()));
      applied
          .voidReason()
          .ifPresent(why -> {
            throw new AssertionError(why);
          });
      unseen.addAll(applied.events());
      state = applied.state();
      deadlines.onApplied(applied.events());
    }
    assertThat(deadlines.next(state, now())).isEqualTo(Clusters.nextMillis(state, now()));
  }

  void quietRound() {
    round(_ -> {});
  }

  /** Runs rounds until there is nothing left to decide at this time. */
  void settle() {
    for (int rounds = 0; rounds < MAX_ROUNDS; rounds++) {
      quietRound();
      if (unseen.isEmpty()) {
        return;
      }
    }
    throw new AssertionError("still deciding after " + MAX_ROUNDS + " rounds");
  }

  /** Returns the changes that a new leader's full check would still make. */
  Draft newLeaderChanges() {
    Draft draft = Clusters.draftOf(state);
    Scheduler fresh = new Scheduler(sessions::contains, _ -> true);
    deciders(fresh).forEach(decider -> decider.decide(draft, context));
    return draft;
  }

  void pass(long millis) {
    context.advanceTo(now() + millis);
  }

  void create(ServiceFixture service) {
    round(draft -> draft.put(service.build()));
  }

  void scale(String service, long replicas) {
    changeSpec(service, spec -> spec.withReplicas(replicas));
  }

  /** Changes the template of the tasks as the update command does. */
  void update(String service, UnaryOperator<TaskSpec> change) {
    changeSpec(service, spec -> spec.withTaskTemplate(change.apply(spec.taskTemplateOrEmpty())));
  }

  void changeSpec(String service, UnaryOperator<ServiceSpec> change) {
    write(
        service,
        (draft, s) -> SpecWrite.of(Cause.UPDATE, draft, context, s, change.apply(s.spec())));
  }

  /** An update that brings only credentials. */
  void logIn(String service, String registryAuth) {
    write(
        service,
        (draft, s) ->
            new SpecWrite(Cause.UPDATE, draft, context, s, s.spec(), Optional.of(registryAuth)));
  }

  void constrain(String service, List<String> constraints) {
    update(
        service,
        task -> task.withPlacement(task.placementOrDefault().withConstraints(constraints)));
  }

  /** Goes back as the rollback command does; nothing without a previous spec. */
  void rollback(String service) {
    round(draft ->
        new ServiceRollback(Optional.empty(), true).command(service).decide(draft, context));
  }

  private void write(String service, BiFunction<Draft, Service, SpecWrite> write) {
    state
        .services()
        .get(serviceId(service))
        .ifPresent(found -> round(draft -> write.apply(draft, found).store().orThrow()));
  }

  private void change(String service, UnaryOperator<Service> change) {
    state
        .services()
        .get(serviceId(service))
        .ifPresent(found -> round(draft -> draft.put(change.apply(found))));
  }

  /** Lets a job run anew, as any change of it does. */
  void runAgain(String service) {
    change(
        service,
        s -> {
          long last = s.jobStatus().orElseThrow().jobIteration().index();
          return s.withJobStatus(new JobStatus(new JobIteration(last + 1), Optional.empty()));
        });
  }

  void remove(String service) {
    state
        .services()
        .get(serviceId(service))
        .ifPresent(found -> round(draft -> draft.remove(found)));
  }

  void setAvailability(String node, Availability availability) {
    changeNode(node, n -> n.withSpec(n.spec().withAvailability(availability)));
  }

  void label(String node, String key, String value) {
    changeNode(node, n -> n.withSpec(n.spec().withLabels(Map.of(key, value))));
  }

  /** Disconnects the node and marks it Down at once. */
  void loseNode(String node) {
    sessions.remove(nodeId(node));
    changeNode(
        node,
        n ->
            n.withStatus(n.status().withState(NodeState.DOWN))
                .withBookkeeping(n.bookkeeping().withDownSinceMillis(OptionalLong.of(now()))));
  }

  /** Reconnects the node, whose containers have kept running. */
  void reconnectNode(String node) {
    changeNode(
        node,
        n ->
            n.withStatus(n.status().withState(NodeState.READY))
                .withBookkeeping(n.bookkeeping().withDownSinceMillis(OptionalLong.empty())));
    sessions.add(nodeId(node));
  }

  private void changeNode(String node, UnaryOperator<Node> change) {
    Node found = state.nodes().get(nodeId(node)).orElseThrow();
    round(draft -> draft.put(change.apply(found)));
  }

  /** Advances each of the node's tasks by one state and reports it, as its agent would. */
  void agentStep(NodeId node) {
    if (!sessions.contains(node)) {
      return;
    }
    containers
        .entrySet()
        .removeIf(e -> e.getValue().equals(node) && !state.tasks().contains(e.getKey()));
    List<Task> tasks = state.tasksOn(node);
    round(draft -> tasks.forEach(task -> step(draft, task)));
  }

  private void step(Draft draft, Task task) {
    if (!DesiredState.isWanted(task)) {
      containers.remove(task.id());
      if (!task.state().isTerminal()) {
        report(draft, task, TaskState.SHUTDOWN);
      } else if (RestartRule.isStopUnconfirmed(task)) {
        draft.put(RestartRule.confirmStop(task, context.clusterMillis()));
      }
    } else if (task.state() == TaskState.ASSIGNED) {
      report(draft, task, TaskState.READY);
    } else if (task.state() == TaskState.READY && task.desiredState() == DesiredState.of(task)) {
      containers.put(task.id(), task.nodeId().orElseThrow());
      report(draft, task, TaskState.RUNNING);
    }
  }

  /** Ends the task in this state, if its node has a session. */
  void end(Task task, TaskState how) {
    boolean canReport = task.nodeId().filter(sessions::contains).isPresent();
    if (canReport && !task.state().isTerminal()) {
      containers.remove(task.id());
      round(draft -> report(draft, task, how));
    }
  }

  private void report(Draft draft, Task task, TaskState observed) {
    TaskStatus status = TaskStatus.of(context.wallClock(), observed, observed.apiName());
    draft.put(TaskTransitions.observed(task, status, context));
  }
}
