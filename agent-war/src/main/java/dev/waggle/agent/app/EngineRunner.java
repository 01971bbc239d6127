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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;

/**
 * The threads that run actions on the engine and report their outcomes. Short actions and
 * inspections have a small pool each. Pull, create, start and stop can take long, with a large
 * image or volume or a long grace period, so each gets its own thread. Create and start wait for
 * the {@link StartLimiter} first. Threads and queues are bounded by the number of tasks, of which
 * each has one action under way.
 */
final class EngineRunner implements AutoCloseable {
  private static final Logger LOG = System.getLogger(EngineRunner.class.getName());

  /** The cap on concurrent short engine calls, however many CPUs the machine has. */
  private static final int MAX_CHANGES = 64;

  private static final int CHANGES_AT_ONCE = 16;
  private static final int QUERIES_AT_ONCE = 16;

  private static final StepOutcome.Failed INTERRUPTED = new StepOutcome.Failed(true, "interrupted");

  private final Engine engine;
  private final ExecutorService shortPool;
  private final ExecutorService queryPool = threads("waggle-query", QUERIES_AT_ONCE);
  private final ExecutorService blockingPool = unboundedPool("waggle-wait");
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
    int max = Math.clamp(maxStarts, CHANGES_AT_ONCE, MAX_CHANGES);
    shortPool = threads("waggle-engine", max);
    startLimiter = new StartLimiter(Math.min(max, maxStarts), idle);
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
   * @param whenDone receives the outcome exactly once on a runner thread, even after {@link
   *     #cancel}. Before that it may receive the progress of a pull.
   */
  void begin(LocalTask task, TaskAction action, Consumer<StepOutcome> whenDone) {
    Operation operation = new Operation(task.id(), whenDone);
    operations.put(task.id(), operation);
    EngineLink.restoreContainerIds(engine, task);
    AssignedTask assigned = mounts.withBindMounts(task.assigned());
    TaskInputs inputs = taskInputs;
    Optional<String> waitReason = mounts.waitReason(assigned, action);
    if (waitReason.isPresent()) {
      operation.run(blockingPool, () -> StepOutcome.temporary(waitReason.get()), operation::end);
    } else if (action instanceof TaskAction.Prepare) {
      operation.run(
          blockingPool, () -> pull(assigned, whenDone), () -> prepare(assigned, inputs, operation));
    } else if (action instanceof TaskAction.Stop) {
      operation.run(blockingPool, () -> stop(assigned), operation::end);
    } else if (action instanceof TaskAction.Remove) {
      operation.run(blockingPool, () -> remove(task), operation::end);
    } else if (action instanceof TaskAction.Start) {
      start(assigned, inputs, operation);
    } else {
      operation.run(shortPool, () -> acceptOrInspect(assigned, action, inputs), operation::end);
    }
  }

  /** Cancels the task's running action, unless a container start was already requested. */
  void cancel(TaskId task) {
    Optional.ofNullable(operations.get(task)).ifPresent(Operation::cancel);
  }

  void runShort(Runnable job) {
    shortPool.execute(job);
  }

  /** Runs a query on a separate pool, so that decisions never wait behind changes. */
  void query(Runnable job) {
    queryPool.execute(job);
  }

  /** Runs a call that may block for long, on its own thread. */
  void runBlocking(Runnable job) {
    blockingPool.execute(job);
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
  }

  private StepOutcome pull(AssignedTask task, Consumer<StepOutcome> progress) {
    engine.pull(task, progress::accept);
    return StepOutcome.done();
  }

  private void prepare(AssignedTask task, TaskInputs inputs, Operation operation) {
    runWithPermit(
        operation,
        () -> {
          AssignedTask expanded = TaskContent.expanded(task, inputs);
          return throughBreaker(operation, () -> engine.create(expanded));
        });
  }

  /** Fetches secrets first, so that a slow driver holds no {@link StartLimiter} permit. */
  private void start(AssignedTask task, TaskInputs inputs, Operation operation) {
    AtomicReference<TaskInputs> inputsOfTask = new AtomicReference<>(inputs);
    Runnable start =
        () ->
            runWithPermit(
                operation,
                () -> startContainer(task, Objects.requireNonNull(inputsOfTask.get()), operation));
    if (DriverSecrets.of(task, inputs).isEmpty()) {
      start.run();
      return;
    }
    operation.run(
        blockingPool,
        () -> {
          inputsOfTask.set(drivers.addedTo(inputs, task));
          return StepOutcome.done();
        },
        start);
  }

  private StepOutcome startContainer(AssignedTask task, TaskInputs inputs, Operation operation) {
    AssignedTask expanded = TaskContent.expanded(task, inputs);
    List<ContainerFile> files;
    try {
      files = TaskContent.files(task, inputs);
    } catch (ContentFault fault) {
      return fault.isTemporary()
          ? StepOutcome.temporary(fault.text())
          : StepOutcome.fatal("starting container failed: " + fault.text());
    }
    return throughBreaker(
        operation,
        () -> {
          operation.commit();
          return engine.start(expanded, files);
        });
  }

  private StepOutcome stop(AssignedTask task) {
    return new StepOutcome.Done(engine.stop(TaskRef.of(task), StopRule.of(task)));
  }

  private StepOutcome remove(LocalTask task) {
    beforeRemoval.accept(task, () -> stop(task.assigned()));
    engine.remove(TaskRef.of(task.assigned()), StopRule.of(task.assigned()));
    return StepOutcome.done();
  }

  private StepOutcome acceptOrInspect(AssignedTask task, TaskAction action, TaskInputs inputs) {
    if (action instanceof TaskAction.Accept) {
      engine.accept(TaskContent.expanded(task, inputs));
      return StepOutcome.done();
    }
    if (action instanceof TaskAction.Await) {
      Optional<ContainerView> container = engine.inspect(TaskRef.of(task));
      return new StepOutcome.Done(container);
    }
    throw new AssertionError("not the engine's: " + action);
  }

  /** Runs the last part of an operation once the {@link StartLimiter} grants a permit. */
  private void runWithPermit(Operation operation, Supplier<StepOutcome> call) {
    operation.run(
        shortPool,
        () -> {
          try {
            operation.setPermit(startLimiter.acquire());
            return StepOutcome.done();
          } catch (InterruptedException _) {
            return INTERRUPTED;
          }
        },
        () -> operation.run(blockingPool, call, operation::end));
  }

  private StepOutcome throughBreaker(Operation operation, Supplier<ContainerView> call) {
    try {
      return calls.call(() -> callEngine(operation, call));
    } catch (TimeoutException _) {
      return StepOutcome.temporary("the engine has not started the container yet");
    } catch (CancellationException e) {
      return StepOutcome.temporary(String.valueOf(e.getMessage()));
    }
  }

  /** Returns a refusal as a value: the engine has answered, and only a value closes the breaker. */
  private static StepOutcome callEngine(Operation operation, Supplier<ContainerView> call) {
    try {
      return StepOutcome.done(call.get());
    } catch (EngineFailure.Temporary e) {
      throw operation.isCancelled() ? new CancellationException(e.text()) : e;
    } catch (TimeoutException e) {
      throw e; // one slow container, with a large volume say, tells nothing about the engine
    } catch (RuntimeException e) {
      return outcomeOf(() -> {
        throw e;
      });
    }
  }

  private static StepOutcome outcomeOf(Supplier<StepOutcome> work) {
    try {
      return work.get();
    } catch (EngineFailure.Missing _) {
      return StepOutcome.done(); // TaskStepper decides whether to recreate the container
    } catch (EngineFailure failure) {
      return failure.isTemporary()
          ? StepOutcome.temporary(failure.text())
          : StepOutcome.fatal(failure.text());
    } catch (ContentFault fault) {
      return fault.isTemporary()
          ? StepOutcome.temporary(fault.text())
          : StepOutcome.fatal(fault.text());
    } catch (RuntimeException e) {
      // A Fault Tolerance limit or a bug of ours. The task is not at fault, so retry it.
      return StepOutcome.temporary(GuardedEngine.errorMessage(e));
    } catch (Error fault) {
      LOG.log(Level.ERROR, "internal error on this node: retrying the task", fault);
      return StepOutcome.temporary("internal error on this node: " + fault);
    }
  }

  /** One action of one task, from its start until its outcome is reported. */
  private final class Operation {
    private final TaskId task;
    private final Consumer<StepOutcome> whenDone;
    private Optional<Thread> worker = Optional.empty();
    private volatile Optional<StartLimiter.Permit> permit = Optional.empty();
    private boolean cancelled;
    private volatile StepOutcome last = StepOutcome.done();

    Operation(TaskId task, Consumer<StepOutcome> whenDone) {
      this.task = task;
      this.whenDone = whenDone;
    }

    /** Runs one stage of the action, and {@code then} if it succeeds. */
    void run(ExecutorService threads, Supplier<StepOutcome> work, Runnable then) {
      threads.execute(() -> {
        StepOutcome outcome = claim() ? outcomeOf(work) : INTERRUPTED;
        release();
        last = outcome;
        if (outcome instanceof StepOutcome.Failed) {
          end();
        } else {
          then.run();
        }
      });
    }

    void setPermit(StartLimiter.Permit taken) {
      permit = Optional.of(taken);
    }

    void end() {
      permit.ifPresent(StartLimiter.Permit::release);
      operations.remove(task, this);
      whenDone.accept(last);
    }

    synchronized void cancel() {
      cancelled = true;
      worker.ifPresent(Thread::interrupt);
    }

    synchronized boolean isCancelled() {
      return cancelled;
    }

    /**
     * Makes the action uncancellable. The engine completes a start even if the client disconnects,
     * and a stop that overtakes it would find nothing to stop.
     *
     * @throws EngineFailure if the action is already cancelled
     */
    synchronized void commit() {
      if (cancelled) {
        throw EngineFailure.temporary(INTERRUPTED.text());
      }
      worker = Optional.empty();
    }

    private synchronized boolean claim() {
      if (!cancelled) {
        worker = Optional.of(Thread.currentThread());
      }
      return !cancelled;
    }

    private synchronized void release() {
      worker = Optional.empty();
      if (Thread.interrupted()) {
        cancelled = true; // the interrupt was for the work, not for the thread
      }
    }
  }

  private static ExecutorService threads(String name, int max) {
    return pool(name, max, max, new LinkedBlockingQueue<>());
  }

  private static ExecutorService unboundedPool(String name) {
    return pool(name, 0, Integer.MAX_VALUE, new SynchronousQueue<>());
  }

  private static ExecutorService pool(
      String name, int min, int max, BlockingQueue<Runnable> queue) {
    AtomicInteger number = new AtomicInteger();
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            min,
            max,
            30,
            TimeUnit.SECONDS,
            queue,
            work -> Threads.daemon(name + "-" + number.incrementAndGet(), work),
            new ThreadPoolExecutor.DiscardPolicy()); // drops work submitted after close
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }
}
