package dev.waggle.agent.adapter.engine.docker.pull;

import com.github.dockerjava.transport.DockerHttpClient;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The pulls of a node. Tasks that want the same image with the same credentials share one. A pull
 * is cancelled when no task waits for it any more, and started again when it stalls. Shared between
 * threads.
 */
public final class SharedPulls implements AutoCloseable {
  /** The delay of the first progress report, and how long a pull outlives its last task. */
  public static final Duration TICK = Duration.ofSeconds(5);

  /** Progress reports are rare, because each costs a Raft log entry. */
  private static final int TICKS_BETWEEN_REPORTS = 6;

  /** The stall timeout. It doubles with each stall, so that a pull on a slow disk can finish. */
  private static final int TICKS_TO_STALL = 12;

  private final DockerHttpClient http;
  private final Duration tick;
  private final LongSupplier nanos;
  private final Map<WantedImage, Pull> pulls = new HashMap<>();
  private final Map<WantedImage, SharedPull> byImage = new HashMap<>();
  private ImageRelay.Opener relays =
      _ -> {
        throw EngineFailure.unclear("this node is not connected to the managers");
      };

  /**
   * @param http a client without a read timeout
   * @param tick {@link #TICK}; all other times are multiples of it
   */
  public SharedPulls(DockerHttpClient http, Duration tick) {
    this(http, tick, System::nanoTime);
  }

  /**
   * @param nanos the clock that measures the time without progress
   */
  SharedPulls(DockerHttpClient http, Duration tick, LongSupplier nanos) {
    this.nanos = nanos;
    this.http = http;
    this.tick = tick;
  }

  /**
   * Waits for the image, and returns why it could not be pulled. Throws what the HTTP client throws
   * if the engine fails.
   *
   * @param hasImage whether the node has an image of that name. If so, a stall ends the wait,
   *     unless the registry has announced a new layer.
   */
  public Optional<String> await(
      WantedImage image, BooleanSupplier hasImage, Consumer<Progress> progress)
      throws InterruptedException {
    SharedPull shared = join(image);
    try {
      return new Waiter(image, shared, progress).await(hasImage);
    } finally {
      leave(image, shared);
    }
  }

  public synchronized void pullStoredImagesFrom(ImageRelay.Opener source) {
    relays = source;
  }

  @Override
  public synchronized void close() {
    pulls.values().forEach(Pull::cancel);
    pulls.clear();
  }

  private synchronized SharedPull join(WantedImage image) {
    SharedPull shared = byImage.computeIfAbsent(image, _ -> new SharedPull());
    shared.tasks++;
    return shared;
  }

  private synchronized void leave(WantedImage image, SharedPull shared) {
    Pull pull = pulls.get(image);
    boolean idle = pull != null && pull.idleTime().compareTo(tick) > 0;
    if (--shared.tasks > 0) {
      if (pull != null && idle && shared.stalls > 0) {
        pull.cancel(); // so that update --force need not wait for the doubled stall timeout
      }
      return;
    }
    byImage.remove(image);
    if (pull == null) {
      return;
    }
    if (pull.error().isDone() || idle) {
      cancelUnwanted(image, pull);
    } else {
      CompletableFuture.delayedExecutor(tick.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> cancelUnwanted(image, pull));
    }
  }

  private synchronized void cancelUnwanted(WantedImage image, Pull pull) {
    if (!byImage.containsKey(image) && pulls.remove(image, pull)) {
      pull.cancel();
    }
  }

  private synchronized Pull getOrStart(WantedImage image) {
    return pulls.compute(
        image,
        (_, pull) ->
            pull == null || pull.error().isDone()
                ? new Pull(http, image, relays, nanos).start()
                : pull);
  }

  /** Also cancels idle pulls that share a layer: they would keep its stalled download alive. */
  private synchronized void cancelStalled(Pull stalled, SharedPull shared) {
    if (stalled.error().isDone()) {
      return; // another task was first
    }
    shared.stalls++;
    shared.stalledAt = Optional.of(stalled.layers().summary());
    Set<String> missing = stalled.layers().missing();
    stalled.cancel();
    pulls.values().stream()
        .filter(other -> other.idleTime().compareTo(tick) > 0)
        .filter(other -> !Collections.disjoint(other.layers().missing(), missing))
        .forEach(Pull::cancel);
  }

  /** The state shared by all tasks that wait for one image. It outlasts restarts of the pull. */
  private static final class SharedPull {
    private int tasks;
    private volatile int stalls;

    /** Whether an attempt has shown that the node's image of that name is not the newest. */
    private volatile boolean outdated;

    /** The progress summary at the last stall. The stall is reported until the summary changes. */
    private volatile Optional<String> stalledAt = Optional.empty();
  }

  private final class Waiter {
    private final WantedImage image;
    private final SharedPull shared;
    private final Consumer<Progress> progress;
    private Optional<Progress> reported = Optional.empty();
    private long ticks;
    private long reportAt = 1;

    Waiter(WantedImage image, SharedPull shared, Consumer<Progress> progress) {
      this.image = image;
      this.shared = shared;
      this.progress = progress;
    }

    Optional<String> await(BooleanSupplier hasImage) throws InterruptedException {
      Pull pull = getOrStart(image);
      while (true) {
        try {
          return pull.error().get(tick.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
          throw e.getCause() instanceof RuntimeException failure
              ? failure
              : new IllegalStateException(e.getCause());
        } catch (CancellationException _) {
          report(pull);
          Thread.sleep(tick.dividedBy(5)); // for the engine to drop the stalled download
          pull = getOrStart(image);
        } catch (TimeoutException _) {
          if (pull.layers().hasNew()) {
            shared.outdated = true;
          }
          Duration limit = tick.multipliedBy((long) TICKS_TO_STALL << shared.stalls);
          if (pull.idleTime().compareTo(limit) < 0) {
            reportIfDue(pull);
          } else if (!shared.outdated && hasImage.getAsBoolean()) {
            return Optional.of(image.source() + " does not answer");
          } else {
            cancelStalled(pull, shared);
          }
        }
      }
    }

    private void reportIfDue(Pull pull) {
      if (pull.idleTime().compareTo(tick) <= 0) {
        shared.stalledAt = shared.stalledAt.filter(pull.layers().summary()::equals);
      }
      if (++ticks >= reportAt) {
        reportAt = ticks + Math.min(ticks, TICKS_BETWEEN_REPORTS);
        report(pull);
      }
    }

    private void report(Pull pull) {
      String stalled =
          "the pull has stalled and was started again: check "
              + image.source()
              + " and the network to it";
      Progress now =
          new Progress(
              pull.layers().summary(), pull.trouble().or(() -> shared.stalledAt.map(_ -> stalled)));
      if (!reported.equals(Optional.of(now))) {
        reported = Optional.of(now);
        progress.accept(now);
      }
    }
  }
}
