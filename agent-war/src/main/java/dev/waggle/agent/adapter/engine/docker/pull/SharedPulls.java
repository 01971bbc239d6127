package dev.waggle.agent.adapter.engine.docker.pull;

import com.github.dockerjava.transport.DockerHttpClient;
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
  /** For the first report, and for a pull to outlive its last task: a successor may want it. */
  public static final Duration MOMENT = Duration.ofSeconds(5);

  /** Each report costs the managers a log entry. */
  private static final int MOMENTS_BETWEEN_REPORTS = 6;

  /** Doubles with each stall: a slow disk is silent, too, and must get its time in the end. */
  private static final int MOMENTS_TO_STALL = 12;

  private static final String STALLED =
      "the pull has stalled and was started again: check the registry and the network to it";

  private final DockerHttpClient http;
  private final Duration moment;
  private final LongSupplier nanos;
  private final Map<WantedImage, Pull> pulls = new HashMap<>();
  private final Map<WantedImage, Integer> waiters = new HashMap<>();

  /**
   * @param http without a limit on the time between two answers
   * @param moment {@link #MOMENT}; all other times are multiples of it
   */
  public SharedPulls(DockerHttpClient http, Duration moment) {
    this(http, moment, System::nanoTime);
  }

  /**
   * @param nanos the clock that measures silence
   */
  SharedPulls(DockerHttpClient http, Duration moment, LongSupplier nanos) {
    this.nanos = nanos;
    this.http = http;
    this.moment = moment;
  }

  /**
   * Waits for the image, and returns why it could not be pulled. Throws what the HTTP client throws
   * if the engine fails.
   *
   * @param isHere whether the node has an image of that name
   */
  public Optional<String> await(
      WantedImage wanted, BooleanSupplier isHere, Consumer<Progress> progress)
      throws InterruptedException {
    join(wanted);
    try {
      return new Waiter(wanted, isHere, progress).await();
    } finally {
      leave(wanted);
    }
  }

  @Override
  public synchronized void close() {
    pulls.values().forEach(Pull::cancel);
    pulls.clear();
  }

  private synchronized void join(WantedImage wanted) {
    waiters.merge(wanted, 1, Integer::sum);
  }

  private synchronized void leave(WantedImage wanted) {
    waiters.computeIfPresent(wanted, (same, count) -> count == 1 ? null : count - 1);
    Pull pull = pulls.get(wanted);
    if (pull == null || waiters.containsKey(wanted)) {
      return;
    }
    if (pull.error().isDone() || pull.silence().compareTo(moment) > 0) {
      cancelUnwanted(wanted, pull);
    } else {
      CompletableFuture.delayedExecutor(moment.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> cancelUnwanted(wanted, pull));
    }
  }

  private synchronized void cancelUnwanted(WantedImage wanted, Pull pull) {
    if (!waiters.containsKey(wanted) && pulls.remove(wanted, pull)) {
      pull.cancel();
    }
  }

  private synchronized Pull running(WantedImage wanted) {
    return pulls.compute(
        wanted,
        (same, pull) ->
            pull == null || pull.error().isDone() ? new Pull(http, wanted, nanos).start() : pull);
  }

  /** The engine keeps the stalled download of a layer for as long as any pull waits for it. */
  private synchronized void cancelStalled(Pull stalled) {
    Set<String> missing = stalled.layers().missing();
    stalled.cancel();
    pulls.values().stream()
        .filter(other -> other.silence().compareTo(moment) > 0)
        .filter(other -> !Collections.disjoint(other.layers().missing(), missing))
        .forEach(Pull::cancel);
  }

  /** One task's wait, over all attempts. */
  private final class Waiter {
    private final WantedImage wanted;
    private final BooleanSupplier isHere;
    private final Consumer<Progress> progress;
    private Duration patience = moment.multipliedBy(MOMENTS_TO_STALL);
    private Optional<Progress> reported = Optional.empty();
    private long moments;
    private long reportAt = 1;

    /** The summary at the last stall. The trouble lasts until a later attempt shows another. */
    private Optional<String> stalledAt = Optional.empty();

    Waiter(WantedImage wanted, BooleanSupplier isHere, Consumer<Progress> progress) {
      this.wanted = wanted;
      this.isHere = isHere;
      this.progress = progress;
    }

    Optional<String> await() throws InterruptedException {
      Pull pull = running(wanted);
      while (true) {
        try {
          return pull.error().get(moment.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
          throw e.getCause() instanceof RuntimeException failure
              ? failure
              : new IllegalStateException(e.getCause());
        } catch (CancellationException e) {
          Thread.sleep(moment.toMillis() / 5); // for the engine to drop the stalled download
          pull = running(wanted);
        } catch (TimeoutException e) {
          if (pull.silence().compareTo(patience) < 0) {
            report(pull);
          } else if (pull.layers().missing().isEmpty() && isHere.getAsBoolean()) {
            // As with a registry that is away: nothing says that the node's image is outdated.
            return Optional.of("the registry does not answer");
          } else {
            retry(pull);
          }
        }
      }
    }

    private void retry(Pull pull) {
      patience = patience.multipliedBy(2);
      stalledAt = Optional.of(pull.layers().summary());
      reportAt = 0;
      report(pull);
      cancelStalled(pull);
    }

    private void report(Pull pull) {
      if (++moments < reportAt) {
        return;
      }
      reportAt = moments + Math.min(moments, MOMENTS_BETWEEN_REPORTS);
      String summary = pull.layers().summary();
      stalledAt =
          stalledAt.filter(at -> at.equals(summary) || pull.silence().compareTo(moment) > 0);
      Progress now = new Progress(summary, stalledAt.map(any -> STALLED));
      if (!reported.equals(Optional.of(now))) {
        reported = Optional.of(now);
        progress.accept(now);
      }
    }
  }
}
