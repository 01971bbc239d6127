package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.host.HostFacts;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.content.ContentFault;
import dev.waggle.agent.core.content.DriverSecrets;
import dev.waggle.agent.core.content.TaskContent;
import dev.waggle.agent.core.content.TaskInputs;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.agent.core.volume.TaskMounts;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.SecretValue;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;

/**
 * Runs actions on the engine and reports their outcomes. A task has one action under way, on a
 * thread of its own. Create and start wait for the {@link StartLimiter} first. The loop's
 * inspections and queries have a small pool each.
 */
final class EngineRunner implements AutoCloseable {
  private static final Logger LOG = System.getLogger(EngineRunner.class.getName());

  /** The cap on concurrent starts, however many CPUs the machine has. */
  private static final int MAX_STARTS = 64;

  private static final int CALLS_AT_ONCE = 16;

  private static final StepOutcome.Failed INTERRUPTED = new StepOutcome.Failed(true, "interrupted");

  private final Engine engine;
  private final ExecutorService shortPool = Threads.pool("waggle-engine", CALLS_AT_ONCE);
  private final ExecutorService queryPool = Threads.pool("waggle-query", CALLS_AT_ONCE);
  private final ExecutorService blockingPool =
      Executors.newCachedThreadPool(work -> Threads.daemon("waggle-wait", work));
  private final Semaphore shortActions = new Semaphore(CALLS_AT_ONCE, true);

  /** Keeps starts in their order, and lets only the first few poll the {@link StartLimiter}. */
  private final Semaphore nextStarts = new Semaphore(CALLS_AT_ONCE, true);

  private final StartLimiter startLimiter;
  private final EngineCalls calls;
  private final Map<TaskId, Operation> operations = new ConcurrentHashMap<>();
  private volatile TaskInputs taskInputs = TaskInputs.NOTHING;
  private volatile DriverValues drivers = new DriverValues(_ -> SecretValue.NO_LEADER);
  private volatile TaskMounts mounts = TaskMounts.NONE;
  private volatile BiConsumer<LocalTask, Runnable> beforeRemoval = (_, _) -> {};

  /**
   * @param nanoCpus the node's share of the machine's processors, in billionths; empty for all
   */
  EngineRunner(Engine engine, EngineCalls calls, Optional<Long> nanoCpus) {
    this(
        engine,
        calls,
        StartLimiter.maxStarts(HostFacts.processors(), nanoCpus),
        HostFacts::idleTime);
  }

  /**
   * @param maxStarts how many containers are created or started at once, unless CPUs are idle
   * @param idle the CPUs' total idle time, for {@link StartLimiter}
   */
  EngineRunner(Engine engine, EngineCalls calls, int maxStarts, Supplier<Duration> idle) {
    this.engine = engine;
    this.calls = calls;
    startLimiter = new StartLimiter(Math.min(MAX_STARTS, maxStarts), idle);
  }

  /** Sets the node facts, secrets and configs for later actions. */
  void use(TaskInputs inputs) {
    taskInputs = inputs;
  }

  /** Where the values of secrets with a driver come from. */
  void use(DriverValues source) {
    drivers = source;
  }

  void use(TaskMounts inputs) {
    mounts = inputs;
  }

  /**
   * Sets what runs before a container is removed. It is given a way to stop that, and may block.
   */
  void beforeRemoval(BiConsumer<LocalTask, Runnable> action) {
    beforeRemoval = action;
  }

  /**
   * Begins an action.
   *
   * @param whenDone receives the outcome exactly once on its own thread, even after {@link
   *     #cancel}. Before that it may receive the progress of a pull.
   */
  void begin(LocalTask task, TaskAction action, Consumer<StepOutcome> whenDone) {
    EngineLink.restoreContainerIds(engine, task);
    Operation operation = new Operation(task, action, whenDone);
    operations.put(task.id(), operation);
    if (!blockingPool.isShutdown()) {
      operation.thread.start();
    }
  }

  /** Cancels the task's running action, unless a container start was already requested. */
  void cancel(TaskId task) {
    Optional.ofNullable(operations.get(task)).ifPresent(Operation::cancel);
  }

  void runShort(Runnable job) {
    shortPool.execute(job);
  }

  /** Runs a query on a separate pool, so that decisions never wait behind inspections. */
  void query(Runnable job) {
    queryPool.execute(job);
  }

  /** Runs a call that may block for long, on its own thread. */
  void runBlocking(Runnable job) {
    if (!blockingPool.isShutdown()) {
      blockingPool.execute(job);
    }
  }

  /** Returns why the node should take no new task: engine calls keep failing or hang. */
  Optional<String> trouble() {
    return calls.trouble().map("the engine fails again and again: "::concat);
  }

  @Override
  public void close() {
    shortPool.shutdownNow();
    queryPool.shutdownNow();
    blockingPool.shutdownNow();
    operations.values().forEach(operation -> operation.thread.interrupt());
  }

  private static StepOutcome outcomeOf(Throwable thrown) {
    return switch (thrown) {
      // TaskStepper decides whether to recreate the container.
      case EngineFailure.Missing _ -> StepOutcome.done();
      case EngineFailure failure -> new StepOutcome.Failed(failure.isTemporary(), failure.text());
      case ContentFault fault -> new StepOutcome.Failed(fault.isTemporary(), fault.text());
      case InterruptedException _, CancellationException _ -> INTERRUPTED;
      // A Fault Tolerance limit or a bug of ours. The task is not at fault, so retry it.
      case RuntimeException e -> StepOutcome.temporary(GuardedEngine.errorMessage(e));
      default -> {
        LOG.log(Level.ERROR, "internal error on this node: retrying the task", thrown);
        yield StepOutcome.temporary("internal error on this node: " + thrown);
      }
    };
  }

  /** One action of one task, from its start until its outcome is reported. */
  private final class Operation {
    private final Thread thread = Threads.forWaiting("waggle-task").unstarted(this::run);
    private final TaskInputs inputs = taskInputs;
    private final LocalTask local;
    private final AssignedTask task;
    private final TaskAction action;
    private final Optional<String> waitReason;
    private final Consumer<StepOutcome> whenDone;
    private volatile boolean cancelled;
    private boolean committed;

    Operation(LocalTask local, TaskAction action, Consumer<StepOutcome> whenDone) {
      this.local = local;
      this.task = mounts.withBindMounts(local.assigned());
      this.action = action;
      this.waitReason = mounts.waitReason(task, action);
      this.whenDone = whenDone;
    }

    private void run() {
      StepOutcome outcome;
      try {
        requireWanted();
        outcome = waitReason.isPresent() ? StepOutcome.temporary(waitReason.get()) : perform();
      } catch (InterruptedException | RuntimeException | Error e) {
        outcome = outcomeOf(e);
      }
      operations.remove(local.id(), this);
      whenDone.accept(outcome);
    }

    private StepOutcome perform() throws InterruptedException {
      return switch (action) {
        case TaskAction.Accept _ ->
            inTurn(
                shortActions,
                () -> {
                  engine.accept(TaskContent.expanded(task, inputs));
                  return StepOutcome.done();
                });
        case TaskAction.Await _ ->
            inTurn(shortActions, () -> new StepOutcome.Done(engine.inspect(TaskRef.of(task))));
        case TaskAction.Prepare _ -> prepare();
        case TaskAction.Start _ -> start();
        case TaskAction.Stop _ -> stop();
        case TaskAction.Remove _ -> {
          beforeRemoval.accept(local, this::stop);
          engine.remove(TaskRef.of(task), StopRule.of(task));
          yield StepOutcome.done();
        }
        case TaskAction.Nothing _, TaskAction.Advance _ ->
            throw new AssertionError("not the engine's: " + action);
      };
    }

    private StepOutcome prepare() throws InterruptedException {
      engine.pull(task, whenDone::accept);
      AssignedTask expanded = TaskContent.expanded(task, inputs);
      return withPermit(() -> engine.create(expanded));
    }

    /** Fetches secrets first, so that a slow driver holds no {@link StartLimiter} permit. */
    private StepOutcome start() throws InterruptedException {
      TaskInputs all =
          DriverSecrets.of(task, inputs).isEmpty() ? inputs : drivers.addedTo(inputs, task);
      AssignedTask expanded = TaskContent.expanded(task, all);
      try {
        List<ContainerFile> files = TaskContent.files(task, all);
        return withPermit(() -> {
          commit();
          return engine.start(expanded, files);
        });
      } catch (ContentFault fault) {
        return fault.isTemporary()
            ? outcomeOf(fault)
            : StepOutcome.fatal("starting container failed: " + fault.text());
      } catch (TimeoutException _) {
        return StepOutcome.temporary("the engine has not started the container yet");
      }
    }

    private StepOutcome stop() {
      return new StepOutcome.Done(engine.stop(TaskRef.of(task), StopRule.of(task)));
    }

    private StepOutcome withPermit(Supplier<ContainerView> call) throws InterruptedException {
      StartLimiter.Permit permit = inTurn(nextStarts, startLimiter::acquire);
      try {
        requireWanted();
        return calls.call(() -> callEngine(call));
      } finally {
        permit.release();
      }
    }

    /**
     * Returns a refusal as a value: the engine has answered, and only a value closes the breaker.
     */
    private StepOutcome callEngine(Supplier<ContainerView> call) {
      try {
        return StepOutcome.done(call.get());
      } catch (RuntimeException e) {
        requireWanted(); // a cancelled call tells nothing about the engine, nor does a slow one
        if (e instanceof EngineFailure.Temporary || e instanceof TimeoutException) {
          throw e;
        }
        return outcomeOf(e);
      }
    }

    private void requireWanted() {
      if (cancelled) {
        throw new CancellationException();
      }
    }

    synchronized void cancel() {
      cancelled = true;
      if (!committed) {
        thread.interrupt();
      }
    }

    /**
     * Makes the action uncancellable. The engine completes a start even if the client disconnects,
     * and a stop that overtakes it would find nothing to stop.
     */
    private synchronized void commit() {
      requireWanted();
      committed = true;
    }
  }

  private interface Blocking<T> {
    T get() throws InterruptedException;
  }

  private static <T> T inTurn(Semaphore turns, Blocking<T> work) throws InterruptedException {
    turns.acquire();
    try {
      return work.get();
    } finally {
      turns.release();
    }
  }
}
