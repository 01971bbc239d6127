package dev.waggle.agent.app;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The supervisor of the agent's loop. After any failure, an Error too, it starts a new loop from
 * what is on disk, as after a restart of the process. The containers run on meanwhile. Thread-safe.
 */
final class AgentSupervisor implements AutoCloseable {
  private static final Logger LOG = System.getLogger(AgentSupervisor.class.getName());
  private static final long FIRST_PAUSE_MILLIS = 1_000;
  private static final long LONGEST_PAUSE_MILLIS = 60_000;

  /** A loop that has run this long resets the restart backoff. */
  private static final Duration STABLE_AFTER = Duration.ofMinutes(5);

  private final AgentConfig config;
  private final AgentPorts ports;
  private final SelfDescription self;
  private AgentLoop loop;
  private long startNanos;
  private long pauseMillis = FIRST_PAUSE_MILLIS;
  private volatile boolean closed;

  /** Loads the state saved by the previous process. Nothing runs before {@link #start}. */
  AgentSupervisor(AgentConfig config, AgentPorts ports) {
    this.config = config;
    this.ports = ports;
    this.self = new SelfDescription(config);
    this.loop = new AgentLoop(config, ports, self, Optional.empty(), this::onFailure);
  }

  synchronized void start() {
    startNanos = System.nanoTime();
    loop.start();
  }

  /** Restarts the loop after a backoff. Runs on the failed loop's thread. */
  private void onFailure(Throwable fault) {
    Throwable last = fault;
    while (!closed) {
      ports.condition().setDown("the agent has failed: " + last);
      long pause = nextBackoff();
      LOG.log(
          Level.ERROR,
          "the agent has failed and restarts in "
              + TimeUnit.MILLISECONDS.toSeconds(pause)
              + " s; its containers keep running: "
              + last,
          last);
      try {
        Thread.sleep(pause);
        restart(last);
        return;
      } catch (InterruptedException _) {
        LOG.log(Level.DEBUG, "the agent stops");
        return;
      } catch (RuntimeException | Error again) {
        last = again;
      }
    }
  }

  private synchronized long nextBackoff() {
    boolean wasStable = System.nanoTime() - startNanos > STABLE_AFTER.toNanos();
    long pause = wasStable ? FIRST_PAUSE_MILLIS : pauseMillis;
    pauseMillis = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
    return pause;
  }

  private synchronized void restart(Throwable fault) {
    if (!closed) {
      String remark = "its agent has failed and was restarted: " + fault;
      loop = new AgentLoop(config, ports, self, Optional.of(remark), this::onFailure);
      start();
    }
  }

  /** Hands the tasks over to other nodes at machine shutdown. Blocks for a limited time. */
  void handOver() {
    if (ports.condition().current().member()) {
      current().handOver();
    }
  }

  /** Ends the agent; the containers run on. */
  @Override
  public void close() {
    closed = true;
    current().close();
    self.close();
  }

  private synchronized AgentLoop current() {
    return loop;
  }
}
