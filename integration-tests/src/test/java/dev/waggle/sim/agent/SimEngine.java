package dev.waggle.sim.agent;

import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.manager.core.deciders.image.ImageAccess;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Fault;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A host's container engine: slow, failing at times; containers live on without the agent. Images
 * whose names begin with {@link #CRASHING} give containers that end soon after their start; images
 * whose names begin with {@link #MISSING} do not exist. {@link SimProgram} gives an image a health
 * check.
 */
public final class SimEngine {
  public static final String CRASHING = "crashing";
  public static final String MISSING = "missing";

  /** The task of a job with such an image takes up to three minutes. */
  public static final String LASTING = "lasting";

  /** The duration of the slowest container stop. */
  public static final long SLOW_STOP_TAKES = 90_000;

  /** This and the next constants are upper bounds, in milliseconds. */
  public static final long SLOW_PULL_TAKES = 9_000;

  public static final long START_TAKES = 250;
  public static final long STOP_TAKES = 1_500;
  public static final long CRASHES_WITHIN = 4_000;

  private static final long HANGING_POLL = 250;

  /** The probability, per poll, that a job's container completes. */
  private static final double JOB_DONE = 0.2;

  private final Simulation world;
  private final SimHost host;
  private final SimContainers containers;
  private final SimImages images;
  private final Set<TaskId> cancelled = new TreeSet<>();
  private final Map<TaskId, SimProgram> programs = new HashMap<>();
  private final Set<TaskId> completed = new HashSet<>();
  private final Set<String> pulled = new HashSet<>();
  private boolean failsPulls;
  private Condition condition = Condition.ANSWERS;
  private Optional<Long> stopTakes = Optional.empty();
  private final Map<String, Long> pluginBusyUntil = new HashMap<>();
  private long stallsUntil;

  private long backMillis;
  private int troubles;
  private int made;

  private enum Condition {
    ANSWERS,
    STOPPED,
    GONE,
    HANGS
  }

  public SimEngine(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
    this.containers = new SimContainers(host.id());
    this.images = new SimImages(world, host);
  }

  /** Queues a plugin call behind earlier ones for the volume; returns the time to its end. */
  long afterEarlierCalls(String volume, long takes) {
    return pluginBusyUntil.merge(
            volume, world.now() + takes, (earlier, own) -> Math.max(earlier + 1, own))
        - world.now();
  }

  public SimImages images() {
    return images;
  }

  /** Returns the containers, even while the engine does not answer. */
  public SimContainers containers() {
    return containers;
  }

  /** Returns whether the task's program has exited with 0, whoever knows of it. */
  public boolean hasCompleted(TaskId task) {
    return completed.contains(task);
  }

  /** Reports the local volumes; empty while the engine does not answer. */
  public Optional<DataReport> report(DataQuery query) {
    if (!answers()) {
      return Optional.empty();
    }
    DataReport report = host.volumes().report(query, containers.running(), pulled);
    return Optional.of(
        world.has(Bug.FORMER_NODES_FORGOTTEN) ? report.withFormerNodes(List.of()) : report);
  }

  /** Begins an action. Calls {@code ended} unless the agent's process has ended by then. */
  public void begin(LocalTask task, TaskAction action, Consumer<StepOutcome> ended) {
    cancelled.remove(task.id());
    long takes = duration(task.id(), action);
    if (action instanceof TaskAction.Stop && world.has(Bug.END_TOLD_TOO_EARLY)) {
      Optional<String> id = containers.inspect(task.id()).map(ContainerView::id);
      ended.accept(new StepOutcome.Done(id.map(c -> ContainerView.exited(c, 0))));
      host.later(takes, () -> tryToEnd(task, action, _ -> {}));
    } else {
      host.later(takes, () -> tryToEnd(task, action, ended));
    }
  }

  private void tryToEnd(LocalTask task, TaskAction action, Consumer<StepOutcome> ended) {
    if (condition == Condition.HANGS && !cancelled.contains(task.id())) {
      host.later(HANGING_POLL, () -> tryToEnd(task, action, ended));
    } else {
      ended.accept(end(task, action));
    }
  }

  /** Fails all calls for this time. The containers keep running. */
  public void stopFor(long millis) {
    be(Condition.STOPPED, millis);
  }

  /** Accepts calls for this time without completing them. */
  public void hangFor(long millis) {
    be(Condition.HANGS, millis);
  }

  /** Stops all containers, and answers again after this time. */
  public void restart(long millis) {
    containers.allEnd();
    be(Condition.GONE, millis);
  }

  private void be(Condition worse, long millis) {
    world.trace().line(host.name(), "engine: " + worse + " for " + millis);
    condition = worse;
    int mine = ++troubles;
    world
        .queue()
        .after(
            millis,
            () -> {
              if (mine == troubles) {
                answerAgain();
              }
            });
  }

  public void answerAgain() {
    if (condition != Condition.ANSWERS) {
      world.trace().line(host.name(), "engine answers");
      backMillis = world.now();
      condition = Condition.ANSWERS;
      host.process(() -> host.agent().ifPresent(SimAgent::inspectAll));
    }
  }

  boolean answers() {
    return condition == Condition.ANSWERS;
  }

  /** Returns whether the engine is restarting: it refuses connections and runs nothing. */
  boolean isGone() {
    return condition == Condition.GONE;
  }

  /** Returns how long the engine has been answering. */
  public long wellFor() {
    return answers() ? world.now() - backMillis : 0;
  }

  void cancel(TaskId task) {
    cancelled.add(task);
  }

  /** No new pull ends within that time. */
  public void stallPulls(long millis) {
    stallsUntil = world.now() + millis;
  }

  /** Sets whether the engine gets no image that it does not have yet. */
  public void failPulls(boolean fails) {
    failsPulls = fails;
  }

  /** Hands the containers and images to another node's engine. */
  public void moveTo(SimEngine other) {
    containers.moveTo(other.containers);
    other.pulled.addAll(pulled);
  }

  /** Fixes the duration of all further stops. */
  public void stopsTake(long millis) {
    stopTakes = Optional.of(millis);
  }

  private long pullTakes() {
    if (world.now() < stallsUntil) {
      return stallsUntil - world.now();
    }
    return world.faults().strikes(Fault.SLOW_PULL)
        ? world.engineDice().between(2_000, SLOW_PULL_TAKES)
        : world.engineDice().between(20, 300);
  }

  /** Tries the order until the engine gives a result, or it is cancelled. */
  void pullAhead(PullOrder order, BooleanSupplier isCancelled, Consumer<PullReport> ended) {
    host.later(
        pullTakes(),
        () -> {
          if (isCancelled.getAsBoolean()) {
            return;
          }
          StepOutcome outcome = answers() ? pull(order) : StepOutcome.temporary("no engine");
          if (!(outcome instanceof StepOutcome.Failed failed)
              || world.has(Bug.FAILED_PULL_CONFIRMED)) {
            ended.accept(new PullReport(order.id(), PullReport.State.PRESENT, ""));
          } else if (failed.temporary()) {
            pullAhead(order, isCancelled, ended);
          } else {
            ended.accept(new PullReport(order.id(), PullReport.State.MISSING, failed.text()));
          }
        });
  }

  private StepOutcome pull(PullOrder order) {
    return order.binds().stream().anyMatch(host.volumes()::lacksDirectory)
        ? StepOutcome.fatal("the new task binds a path which the node lacks")
        : pull(order.image(), order.logins());
  }

  private StepOutcome pull(String image, List<String> logins) {
    if (image.startsWith(MISSING)) {
      return StepOutcome.fatal("No such image: " + image);
    }
    if (images.isRemoving(image)) {
      return StepOutcome.temporary("the image is being removed");
    }
    if (StoredImageName.parse(image).filter(name -> !isServed(name)).isPresent()) {
      return StepOutcome.temporary("no manager serves the image");
    }
    Optional<String> refusal = world.registry().refusal(image, logins);
    if (refusal.isPresent() && !images.present().contains(image)) {
      return StepOutcome.fatal("No such image: " + image + ": the pull failed: " + refusal.get());
    }
    if (failsPulls && !pulled.contains(image)) {
      return StepOutcome.fatal("No such image: " + image + ": no space left on device");
    }
    pulled.add(image);
    images.pull(image);
    return StepOutcome.done();
  }

  /** Whether a running holder lets this node read the image, by its own state, which may lag. */
  private boolean isServed(StoredImageName name) {
    return world.hosts().stream()
        .flatMap(other -> other.manager().stream())
        .filter(manager ->
            manager
                .state()
                .images()
                .get(name.toString())
                .filter(image -> image.holders().contains(manager.host().id()))
                .isPresent())
        .anyMatch(manager ->
            ImageAccess.readable(manager.state(), host.id(), name.hash(), "manifest").isPresent());
  }

  /** Returns how long the action takes. Removing a running container includes its stop. */
  private long duration(TaskId task, TaskAction action) {
    Dice dice = world.engineDice();
    if (action instanceof TaskAction.Prepare) {
      return pullTakes();
    }
    boolean stops =
        action instanceof TaskAction.Stop
            || action instanceof TaskAction.Remove && containers.runs(task);
    if (stops && stopTakes.isPresent()) {
      return stopTakes.get();
    }
    if (stops) {
      return world.faults().strikes(Fault.SLOW_STOP)
          ? SLOW_STOP_TAKES
          : dice.between(50, STOP_TAKES);
    }
    if (action instanceof TaskAction.Start || action instanceof TaskAction.Remove) {
      return dice.between(20, START_TAKES);
    }
    return dice.between(1, 5);
  }

  private StepOutcome end(LocalTask task, TaskAction action) {
    TaskId id = task.id();
    if (cancelled.remove(id)) {
      return StepOutcome.temporary("cancelled");
    }
    if (!answers()) {
      return StepOutcome.temporary("Cannot connect to the Docker daemon");
    }
    if (action instanceof TaskAction.Prepare) {
      return prepare(task);
    }
    if (action instanceof TaskAction.Start) {
      return start(task);
    }
    if (action instanceof TaskAction.Stop) {
      containers.stop(id);
    }
    if (action instanceof TaskAction.Remove) {
      containers.remove(id);
    }
    return new StepOutcome.Done(containers.inspect(id));
  }

  private StepOutcome prepare(LocalTask local) {
    if (world.faults().strikes(Fault.PREPARE_FAILED)) {
      return world.engineDice().chance(0.5)
          ? StepOutcome.temporary("registry does not answer")
          : StepOutcome.fatal("No such image: alpine");
    }
    if (pull(imageOf(local), local.assigned().logins()) instanceof StepOutcome.Failed failed) {
      return failed;
    }
    Optional<String> waits = host.volumes().whyWaits(local.assigned());
    if (waits.isPresent()) {
      return StepOutcome.temporary(waits.get());
    }
    Optional<String> missing = host.volumes().missingPath(local.assigned());
    if (missing.isPresent()) {
      return StepOutcome.fatal("bind source path does not exist: " + missing.get());
    }
    host.volumes().prepared(local.assigned());
    programs.computeIfAbsent(local.id(), _ -> new SimProgram(local));
    Task task = local.assigned().task();
    return StepOutcome.done(
        containers.make(
            task.id(),
            "c" + host.name() + made++,
            new SimContainers.Slot(
                task.serviceId().orElseThrow(), world.invariants().taskSlotOf(task)),
            task.jobIteration().isPresent()
                && !imageOf(local).startsWith(LASTING)
                && Flaw.of(imageOf(local)) == Flaw.NONE));
  }

  static String imageOf(LocalTask task) {
    return task.assigned()
        .task()
        .spec()
        .flatMap(spec -> spec.containerOrEmpty().image())
        .orElse("");
  }

  private StepOutcome start(LocalTask task) {
    TaskId id = task.id();
    Optional<ContainerView> container = containers.inspect(id);
    if (container.isEmpty()) {
      return StepOutcome.done();
    }
    if (container.get().phase() != Phase.CREATED) {
      return StepOutcome.done(container.get());
    }
    List<TaskId> foreign =
        containers.running().stream().filter(it -> !containers.isOwn(it)).toList();
    if (host.volumes().hasDuplicate(task.assigned(), foreign)
        && !world.has(Bug.DUPLICATE_NOT_AWAITED)) {
      return StepOutcome.temporary("a former node's container still writes the data");
    }
    if (world.faults().strikes(Fault.START_FAILED)) {
      return StepOutcome.fatal("cannot start container");
    }
    SimProgram program =
        Objects.requireNonNullElseGet(programs.remove(id), () -> new SimProgram(task));
    ContainerView running =
        ContainerView.running(container.get().id(), 1_000 + made).withHealth(program.health());
    containers.put(id, running);
    world.trace().line(host.name(), "container of " + id.value().substring(0, 8) + " runs");
    world.invariants().started(host, id);
    host.volumes().started(id);
    host.volumes().renewNote(host.wallClock());
    world.storage().started(host, task.assigned().task());
    if (imageOf(task).startsWith(CRASHING)) {
      world
          .queue()
          .after(world.engineDice().between(100, CRASHES_WITHIN), () -> end(id, 1, "died"));
    } else if (imageOf(task).startsWith(LASTING)) {
      world.queue().after(world.engineDice().between(10_000, 180_000), () -> end(id, 0, "is done"));
    }
    program
        .timeOf("exit")
        .ifPresent(time -> world.queue().after(time.toMillis(), () -> end(id, 1, "died")));
    program
        .timeOf("done")
        .ifPresent(time -> world.queue().after(time.toMillis(), () -> end(id, 0, "is done")));
    program.timeOf("ready").ifPresent(_ -> checkLater(id, program));
    return StepOutcome.done(running);
  }

  private void checkLater(TaskId id, SimProgram program) {
    world.queue().after(program.untilNextCheck().toMillis(), () -> check(id, program));
  }

  private void check(TaskId id, SimProgram program) {
    if (containers.runs(id)) {
      boolean changed = program.check(this::dbRuns);
      containers.put(id, containers.inspect(id).orElseThrow().withHealth(program.health()));
      if (changed) {
        notifyAgent(id);
      }
      checkLater(id, program);
    }
  }

  private boolean dbRuns() {
    ClusterState state = world.invariants().newest();
    return state.serviceNamed("db").stream()
        .flatMap(db -> state.streamTasksOf(db.id()))
        .anyMatch(task ->
            world.hosts().stream()
                .anyMatch(on -> on.isPowered() && on.containers().runs(task.id())));
  }

  /** Removes a container that has no task. Does nothing while the engine does not answer. */
  void removeStray(TaskId id) {
    if (answers()) {
      containers.remove(id);
    }
  }

  /** Randomly crashes, loses or completes running containers, and notifies the agent. */
  public void endSome() {
    for (TaskId id : containers.running()) {
      if (world.faults().strikes(Fault.TASK_CRASHED)) {
        end(id, 1, "died");
      } else if (world.faults().strikes(Fault.CONTAINER_LOST)) {
        lose(id);
      } else if (containers.isOfJob(id) && world.engineDice().chance(JOB_DONE)) {
        end(id, 0, "is done");
      }
    }
  }

  private void end(TaskId id, long exitCode, String how) {
    if (!host.isPowered() || !containers.runs(id)) {
      return;
    }
    containers.end(id, exitCode);
    if (exitCode == 0) {
      completed.add(id);
    }
    world.trace().line(host.name(), "container of " + id.value().substring(0, 8) + " " + how);
    notifyAgent(id);
  }

  /** Removes a container as a user's {@code docker rm -f} would. */
  public void lose(TaskId id) {
    world.trace().line(host.name(), "container of " + id.value().substring(0, 8) + " is removed");
    containers.remove(id);
    notifyAgent(id);
  }

  private void notifyAgent(TaskId id) {
    if (answers()) {
      host.process(() -> host.agent().ifPresent(agent -> agent.inspect(id)));
    }
  }

  /** Stops all containers. They still exist after the next boot. */
  public void powerOff() {
    world.storage().poweredOff(host);
    containers.allEnd();
    cancelled.clear();
    condition = Condition.ANSWERS;
    troubles++;
  }

  public void processGone() {
    cancelled.clear();
  }
}
