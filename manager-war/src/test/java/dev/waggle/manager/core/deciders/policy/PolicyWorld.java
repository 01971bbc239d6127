package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.image.ImageReaper;
import dev.waggle.manager.core.deciders.oneoff.Recoverer;
import dev.waggle.manager.core.deciders.oneoff.Verifier;
import dev.waggle.manager.core.deciders.reap.OneOffReaper;
import dev.waggle.manager.core.deciders.reap.PayloadReaper;
import dev.waggle.manager.core.deciders.stack.RevisionReconciler;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.manager.core.deciders.update.RollingUpdater;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.leader.Deadlines;
import dev.waggle.manager.core.leader.Deciders;
import dev.waggle.manager.core.leader.Forecast;
import dev.waggle.manager.core.leader.StateUpgrade;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.reading.history.Recording;
import dev.waggle.manager.core.reading.history.rewind.Past;
import dev.waggle.manager.core.reading.history.rewind.Traces;
import dev.waggle.manager.core.reading.lists.TaskAnswers;
import dev.waggle.manager.core.reading.policy.PolicyReport;
import dev.waggle.manager.core.reading.policy.PolicyWarnings;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.usage.UsageCollector;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The real commands and deciders on the nodes n1, n2 and n3. A round happens only when a leader
 * would have one. Agents start and stop a task within a second; only the test ends one.
 */
public final class PolicyWorld {
  private final TestContext context = new TestContext(0);
  private final Deadlines deadlines = new Deadlines();
  private final List<ClusterEvent> unseen = new ArrayList<>();
  private final List<Task> started = new ArrayList<>();
  private final List<Applied> entries = new ArrayList<>();
  private UsageCollector usage = new UsageCollector();
  private Optional<Function<Task, Use>> load = Optional.empty();
  private Optional<ImagePulls> pulls = Optional.empty();
  private List<Decider> deciders = newDeciders(usage);
  private Predicate<Task> hangs = _ -> false;
  private Consumer<Runnable> around = Runnable::run;
  private Decider search = (_, _) -> {};
  private Duration skew = Duration.ZERO;
  private long lastRoundMillis;
  private ClusterState state;

  public PolicyWorld(Clusters.Part... more) {
    List<Clusters.Part> parts = new ArrayList<>(List.of(more));
    parts.add(Clusters.cluster());
    Stream.of("n1", "n2", "n3").map(Clusters::node).forEach(parts::add);
    state = Clusters.clusterWith(parts);
  }

  private record Skewed(DecisionContext real, Instant wallClock) implements DecisionContext {
    @Override
    public long clusterMillis() {
      return real.clusterMillis();
    }

    @Override
    public String freshId() {
      return real.freshId();
    }

    @Override
    public String leaderNode() {
      return real.leaderNode();
    }
  }

  public DecisionContext now() {
    return new Skewed(context, context.wallClock().plus(skew));
  }

  private List<Decider> newDeciders(UsageCollector figures) {
    return Stream.of(
            Stream.of(
                new Autoscaler(figures),
                new ManualRuns(),
                new Verifier(),
                new Recoverer(),
                new OneOffReaper()),
            Deciders.taskDeciders(
                new CronClock(true),
                pulls.map(RollingUpdater::new).orElseGet(RollingUpdater::new),
                new Allocator(),
                this::answers,
                _ -> true)
                .stream(),
            Stream.of(
                new RevisionReconciler(),
                new PayloadReaper(),
                new ImageReaper(() -> pulls.map(ImagePulls::imagesOfMoves).orElse(List.of()))))
        .<Decider>flatMap(some -> some)
        .toList();
  }

  boolean answers(NodeId node) {
    return !NodeConditions.isLost(state, node);
  }

  public ClusterState state() {
    return state;
  }

  public List<Applied> entries() {
    return entries;
  }

  /** Starts a leader without soft state, whose wall clock is ahead by this offset. */
  public void newLeader(Duration ahead) {
    skew = ahead;
    pulls.ifPresent(ImagePulls::clear);
    usage = new UsageCollector();
    deciders = newDeciders(usage);
    change(Draft::requestFullCheck);
  }

  /** From now on each node that answers says at once that it has none of the data searched for. */
  public PolicyWorld withEmptyDisks() {
    search = DataSearch.simulated(this::answers);
    return this;
  }

  /** Converts the state as a new leader does first. */
  public void upgrade() {
    change(draft -> {
      new StateUpgrade().decide(draft, now());
      draft.requestFullCheck();
    });
  }

  /** Sets a wrapper around the deciders of each round. */
  void aroundDeciders(Consumer<Runnable> runner) {
    around = runner;
  }

  void setClock(Duration ahead) {
    skew = ahead;
  }

  /** From now on updates wait until the test reports their pulls. */
  public void pullAhead(ImagePulls images) {
    pulls = Optional.of(images);
    deciders = newDeciders(usage);
  }

  /** Keeps the matching tasks from ever starting. */
  public void hang(Predicate<Task> tasks) {
    hangs = tasks;
  }

  /** Applies the change and settles. Asserts that a new leader's full check would agree. */
  public void change(Consumer<Draft> incoming) {
    round(incoming);
    for (int rounds = 0; !unseen.isEmpty(); rounds++) {
      assertThat(rounds).as("rounds at one instant").isLessThan(20);
      round(_ -> {});
    }
    Draft again = Clusters.draftOf(state);
    newDeciders(new UsageCollector()).forEach(decider -> decider.decide(again, now()));
    assertThat(again.toTransaction(1, 1).changes())
        .as("second thoughts")
        .allMatch(change ->
            change instanceof Change.Put put
                && put.object() instanceof Task task
                && task.state() == TaskState.ASSIGNED
                && dueMillis() < Long.MAX_VALUE);
  }

  private void round(Consumer<Draft> incoming) {
    Draft draft = new Draft(state);
    incoming.accept(draft);
    search.decide(draft, now());
    unseen.forEach(draft::markDirty);
    unseen.clear();
    deadlines.markDue(draft, lastRoundMillis, context.clusterMillis());
    lastRoundMillis = context.clusterMillis();
    around.accept(() -> deciders.forEach(decider -> decider.decide(draft, now())));
    if (!draft.isUnchanged()) {
      Applied applied =
          StateReducer.apply(
              state, state.appliedIndex() + 1, 1, draft.toTransaction(1, lastRoundMillis));
      state = applied.state();
      entries.add(applied);
      usage.onApplied(applied);
      unseen.addAll(applied.events());
      deadlines.onApplied(applied.events());
    }
  }

  public long dueMillis() {
    return deciders.stream()
        .mapToLong(Decider::nextMillis)
        .reduce(deadlines.next(state, lastRoundMillis), Math::min);
  }

  public void pass(long seconds) {
    for (long second = 0; second < seconds; second++) {
      context.advanceTo(context.clusterMillis() + 1_000);
      load.filter(_ -> context.clusterMillis() % 10_000 == 0).ifPresent(this::measure);
      usage.tick(state, context.clusterMillis());
      List<Task> reports = state.tasks().stream().flatMap(task -> step(task).stream()).toList();
      reports.stream()
          .filter(task -> task.state() == TaskState.RUNNING)
          .map(task -> TaskAnswers.forApi(state, task))
          .forEach(started::add);
      if (!reports.isEmpty() || dueMillis() <= context.clusterMillis()) {
        change(draft -> draft.putTasks(reports));
      }
    }
  }

  /** Lets a long time pass in one step, in which no agent reports. */
  public void skip(long millis) {
    context.advanceTo(context.clusterMillis() + millis - 1_000);
    pass(1);
  }

  /** Sets the usage that nodes report for each running task. */
  public void use(Function<Task, Use> use) {
    load = Optional.of(use);
  }

  public void stopMeasuring() {
    load = Optional.empty();
  }

  public UsageSnapshot figures() {
    return usage.at(context.clusterMillis());
  }

  private void measure(Function<Task, Use> use) {
    for (Node node : state.nodes()) {
      if (answers(node.id())) {
        Map<TaskId, Use> tasks =
            UsageSnapshot.running(state, state.tasksOn(node.id())).stream()
                .collect(Collectors.toMap(Task::id, use));
        usage.record(
            state,
            node.id(),
            new UsageReport(
                Use.of(500_000_000, 1 << 30),
                Use.of(64_000_000_000L, 0),
                Optional.of(new DiskUse(1, 4)),
                tasks),
            context.clusterMillis());
      }
    }
  }

  private Optional<Task> step(Task task) {
    if (task.state().isBefore(TaskState.ASSIGNED)
        || task.state().isTerminal()
        || !answers(task.nodeId().orElseThrow())) {
      return Optional.empty();
    }
    if (!DesiredState.isWanted(task)) {
      return Optional.of(reported(task, TaskState.SHUTDOWN));
    }
    if (UnhealthyTasks.isOver(task)) {
      return Optional.of(reported(task, TaskState.FAILED));
    }
    boolean starts =
        task.state() == TaskState.ASSIGNED
            && task.desiredState() != TaskState.READY
            && !hangs.test(task);
    return starts ? Optional.of(reported(task, TaskState.RUNNING)) : Optional.empty();
  }

  private Task reported(Task task, TaskState observed) {
    TaskStatus status = TaskStatus.of(context.wallClock(), observed, observed.apiName());
    return TaskTransitions.observed(
        task,
        observed == TaskState.FAILED ? status.withErr("task: non-zero exit (1)") : status,
        context);
  }

  public void end(List<Task> tasks, TaskState how) {
    assertThat(tasks).isNotEmpty();
    change(draft -> tasks.forEach(task -> draft.put(reported(task, how))));
  }

  /** Lets the agents of running tasks report that these fail their check, or pass it again. */
  public void setUnhealthy(List<Task> tasks, boolean is) {
    reportContainers(tasks, own -> own.withUnhealthy(is));
  }

  public void reportContainers(List<Task> tasks, UnaryOperator<ContainerStatus.Bookkeeping> news) {
    assertThat(tasks).isNotEmpty();
    change(draft ->
        tasks.forEach(task -> {
          Task stored = state.tasks().get(task.id()).orElseThrow();
          TaskStatus status =
              stored
                  .status()
                  .withContainerStatus(new ContainerStatus("c", 1, 0))
                  .withContainerBookkeeping(news);
          draft.put(TaskTransitions.observed(stored, status, context));
        }));
  }

  public void submit(Command<?> command) {
    change(draft -> command.by("anna").decide(draft, now()).orThrow());
  }

  /** Returns the command that creates or updates the service. */
  public Command<?> write(ServiceSpec spec) {
    return state
        .serviceNamed(spec.nameOrEmpty())
        .<Command<?>>map(old -> update(spec, old.version().index()))
        .orElseGet(() -> ServiceCommands.create(spec, Optional.empty()));
  }

  static Command<?> update(ServiceSpec spec, long version) {
    return ServiceCommands.update(
        spec.nameOrEmpty(),
        new ServiceUpdate(version, spec, Optional.empty(), ServiceUpdate.AuthFrom.SPEC));
  }

  public void deploy(ServiceSpec... specs) {
    Stream.of(specs).forEach(spec -> submit(write(spec)));
  }

  public void scale(String name, long replicas) {
    deploy(stored(name).spec().withReplicas(replicas));
  }

  public void force(String name) {
    submit(
        new ServiceAdjustment(Optional.empty(), Optional.empty(), true, Optional.empty(), true)
            .command(name));
  }

  public void rollBack(String name) {
    submit(new ServiceRollback(Optional.empty(), true).command(name));
  }

  public void set(String node, Availability availability) {
    submit(NodeCommands.setAvailability(node, availability, Optional.empty()));
  }

  public void set(String name, NodeState now) {
    change(draft -> draft.put(node(name).withStatus(node(name).status().withState(now))));
  }

  public void label(String name, Map<String, String> labels) {
    submit(
        NodeCommands.update(
            name,
            node(name).version().index(),
            node(name).spec().withLabels(labels),
            () -> new LogMembers(List.of(), Set.of())));
  }

  public void rebalanceAll() {
    submit(EngineJson.api().fromJson("{\"Rebalance\":true}", SettingsChange.class).command());
  }

  public Node node(String name) {
    return state.nodes().get(nodeId(name)).orElseThrow();
  }

  public Service stored(String name) {
    return state.serviceNamed(name).orElseThrow();
  }

  /** Returns the update status as {@code state: message}; empty if there is none. */
  public String status(String name) {
    return stored(name)
        .updateStatus()
        .map(status -> status.state().apiName() + ": " + status.message())
        .orElse("");
  }

  public List<Task> tasks(String name) {
    return state.tasksOf(stored(name).id());
  }

  public List<Task> running(String name) {
    return tasks(name).stream()
        .filter(task -> task.state() == TaskState.RUNNING && DesiredState.isWanted(task))
        .toList();
  }

  public List<String> nodesOf(String name) {
    return running(name).stream()
        .map(task -> RunningMove.nodeName(state, task.nodeId()))
        .sorted()
        .toList();
  }

  /** Returns the errors of the service's pending tasks. */
  public List<String> waits(String name) {
    return tasks(name).stream()
        .filter(task -> task.state() == TaskState.PENDING)
        .map(task -> task.status().err().orElse(""))
        .toList();
  }

  /** The image of each task that has started, in order. */
  public List<String> starts() {
    return started.stream()
        .map(task -> task.spec().orElseThrow().containerOrEmpty().imageOrEmpty())
        .toList();
  }

  public List<String> warnings() {
    return PolicyWarnings.of(state, now().wallClock());
  }

  /** The summaries and facts of the service's policies. */
  public List<String> explain(String name) {
    return PolicyReport.of(state, stored(name), this::answers).stream()
        .flatMap(report ->
            Stream.concat(
                Stream.of(report.summary()),
                report.facts().stream().map(PolicyReport.PolicyFact::text)))
        .toList();
  }

  public Forecast forecast() {
    return new Forecast(
        state,
        new Forecast.Environment(
            now(), this::answers, ControlLimits.DEFAULT, _ -> 1, EngineJson::fieldName, () -> 0));
  }

  /** The history, with a second for each entry. */
  public Iterator<HistoryRow> newestFirst() {
    ArrayDeque<HistoryRow> rows = new ArrayDeque<>();
    entries.forEach(entry ->
        rows.addAll(
            HistoryRows.of(
                Recording.LINE, entry, Instant.ofEpochSecond(entry.state().appliedIndex()))));
    return rows.descendingIterator();
  }

  ClusterState past(long index) {
    return Past.of(Traces.read(state, Instant.ofEpochSecond(index), newestFirst()))
        .orThrow()
        .state();
  }
}
