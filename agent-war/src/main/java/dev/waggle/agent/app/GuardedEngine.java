package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.AssignedTask;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;

/**
 * The engine behind timeouts and retries. The {@link Breaker} and the limit on concurrent starts
 * are in {@link EngineRunner}. It is a class of its own because interceptors act only on calls
 * through a bean's proxy, not on what a producer method returns. Pull, create and watch have no
 * timeout: an image or a volume may be large. A refusal by the engine is not retried. A change is
 * retried only if the engine was unreachable or busy: a wait for a network or for disk space is the
 * task's.
 */
@ApplicationScoped
public class GuardedEngine implements Engine {
  private static final long QUERY_MILLIS = 35_000;

  /** The start timeout. The engine continues the start, but the task can then be stopped. */
  private static final long START_MILLIS = 65_000;

  /** A change that fails later than this is not retried here, but reported in the task's status. */
  private static final long RETRY_MILLIS = 5_000;

  /** What an engine needs to end or delete a container after the grace period. */
  private static final Duration AFTER_GRACE = Duration.ofMinutes(1);

  private final TimeLimit limit;
  private final Duration afterGrace;
  private volatile Optional<Engine> engine = Optional.empty();

  public GuardedEngine() {
    this(new TimeLimit(), AFTER_GRACE);
  }

  GuardedEngine(TimeLimit limit, Duration afterGrace) {
    this.limit = limit;
    this.afterGrace = afterGrace;
  }

  /** Returns a readable message. Fault Tolerance's own timeout message names a Java class. */
  static String errorMessage(RuntimeException thrown) {
    if (thrown instanceof EngineFailure failure) {
      return failure.text();
    }
    return thrown instanceof TimeoutException
        ? "the engine does not answer in time"
        : "internal error on this node: "
            + Optional.ofNullable(thrown.getMessage()).orElse(thrown.toString());
  }

  /** Sets the engine; called once, before anything else. */
  public void use(Engine delegate) {
    engine = Optional.of(delegate);
  }

  private Engine engine() {
    return engine.orElseThrow(() -> EngineFailure.temporary("no engine is set"));
  }

  @Override
  @Timeout(QUERY_MILLIS)
  public EngineFacts describe() {
    return engine().describe();
  }

  @Override
  public void ping(Duration timeout) {
    engine().ping(timeout);
  }

  @Override
  public void accept(AssignedTask task) {
    engine().accept(task);
  }

  @Override
  public void pull(AssignedTask task, Consumer<Progress> progress) {
    engine().pull(task, progress);
  }

  @Override
  @Retry(
      maxRetries = 2,
      delay = 100,
      jitter = 50,
      maxDuration = RETRY_MILLIS,
      retryOn = EngineFailure.Temporary.class)
  public ContainerView create(AssignedTask task) {
    return engine().create(task);
  }

  @Override
  @Timeout(START_MILLIS)
  @Retry(
      maxRetries = 2,
      delay = 100,
      jitter = 50,
      maxDuration = RETRY_MILLIS,
      retryOn = EngineFailure.Temporary.class)
  public ContainerView start(AssignedTask task, List<ContainerFile> files) {
    return engine().start(task, files);
  }

  @Override
  @Timeout(QUERY_MILLIS)
  @Retry(
      maxRetries = 2,
      delay = 100,
      jitter = 50,
      retryOn = EngineFailure.class,
      abortOn = EngineFailure.Fatal.class)
  public Optional<ContainerView> inspect(TaskRef task) {
    return engine().inspect(task);
  }

  @Override
  public void restoreContainerId(TaskRef task, String container) {
    engine().restoreContainerId(task, container);
  }

  @Override
  public Optional<ContainerView> stop(TaskRef task, StopRule rule) {
    return withStopTimeout(rule, "stopped", () -> engine().stop(task, rule));
  }

  /** Limits the call to the grace period plus a minute. A timeout is reported and retried. */
  private <T> T withStopTimeout(StopRule rule, String verb, Supplier<T> call) {
    Duration max = rule.graceOrDefault().plus(afterGrace);
    return limit.within(
        max,
        "the engine has not " + verb + " the container for " + max.toSeconds() + " s: retrying",
        call);
  }

  @Override
  @Retry(
      maxRetries = 2,
      delay = 100,
      jitter = 50,
      maxDuration = RETRY_MILLIS,
      retryOn = EngineFailure.Temporary.class)
  public void remove(TaskRef task, StopRule rule) {
    withStopTimeout(
        rule,
        "removed",
        () -> {
          engine().remove(task, rule);
          return task;
        });
  }

  @Override
  @Timeout(QUERY_MILLIS)
  @Retry(
      maxRetries = 2,
      delay = 100,
      jitter = 50,
      retryOn = EngineFailure.class,
      abortOn = EngineFailure.Fatal.class)
  public Set<TaskId> tasksOf(NodeId node) {
    return engine().tasksOf(node);
  }

  @Override
  @Timeout(QUERY_MILLIS)
  @Retry(
      maxRetries = 2,
      delay = 100,
      jitter = 50,
      retryOn = EngineFailure.class,
      abortOn = EngineFailure.Fatal.class)
  public SortedMap<NodeId, Set<TaskId>> tasksOfOtherNodes(NodeId node) {
    return engine().tasksOfOtherNodes(node);
  }

  @Override
  @Timeout(QUERY_MILLIS)
  @Retry(
      maxRetries = 2,
      delay = 100,
      jitter = 50,
      retryOn = EngineFailure.class,
      abortOn = EngineFailure.Fatal.class)
  public Map<TaskId, Boolean> runningTasks(NodeId node) {
    return engine().runningTasks(node);
  }

  @Override
  public Watch watch(NodeId node, ChangeListener changed, Runnable broken) {
    return engine().watch(node, changed, broken);
  }
}
