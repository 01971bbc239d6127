package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.Outbox;
import dev.waggle.manager.core.raft.RaftNode;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.raft.Replica;
import dev.waggle.node.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.protocols.raft.RAFT;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RaftNode} on the library's thread. All events go through the library's queue, votes and
 * views too, so that nothing changes the term in the middle of a step (G4). Each batch ends with
 * one flush. A failure of any kind ends the thread for good, and nothing is answered after that.
 */
public final class RunningRaft extends GuardedRaft {
  /** An action on the Raft node. It gets the current time in milliseconds. */
  public interface Event {
    void run(RaftNode node, long now);

    /** Called instead if the Raft thread ends before it runs this event. */
    default void onDropped() {}
  }

  private static final class Queued extends Request {
    private final Event event;

    private Queued(Event event) {
      this.event = event;
    }
  }

  private static final System.Logger LOG = System.getLogger(RunningRaft.class.getName());
  private static final int QUEUE_SIZE = 10_000;
  private static final long TICK = 40;
  private static final Duration LONG_STALL = Duration.ofMillis(100);

  private final RaftNode node;
  private final Consumer<String> onFailure;

  /** The unprocessed events of the current batch. */
  private final Queue<Request> batch = new ArrayDeque<>();

  private volatile boolean running = true;
  private volatile Optional<Thread> thread = Optional.empty();
  private volatile RaftStatus status;
  private Duration longestStall = Duration.ZERO;
  private volatile long tickedAt;

  /**
   * Loads the state machine, on the caller's thread.
   *
   * @param forceNewCluster whether this member becomes the only voter, whatever the log says (R11)
   * @param onFailure called once, on the library's thread, if that thread fails
   */
  public RunningRaft(
      Replica replica, Outbox outbox, boolean forceNewCluster, Consumer<String> onFailure) {
    super(replica, outbox);
    this.onFailure = onFailure;
    this.node = new RaftNode(replica, new LibraryReplicator(this), outbox);
    node.start(now());
    if (forceNewCluster) {
      node.forceSoleVoter();
    }
    this.status = node.status(Optional.empty());
  }

  /** Starts the Raft thread. Call it before the first event. */
  @Override
  public void start() {
    tickedAt = now() - TICK;
    processing_queue_max_size = QUEUE_SIZE;
    try {
      init();
      runner.daemon(true).threadName("raft-" + raft_id).joinTimeout(0);
      super.start();
    } catch (Exception e) {
      throw new RaftStartException("cannot start Raft (" + e + ")", e);
    }
    thread = Optional.ofNullable(runner.getThread());
  }

  public static long now() {
    return System.nanoTime() / 1_000_000;
  }

  public boolean wasCaughtUpWithin(Duration time) {
    return status.caughtUpAt().stream().anyMatch(at -> now() - at <= time.toMillis());
  }

  public Duration sinceLastStep() {
    return Duration.ofMillis(now() - tickedAt);
  }

  public RaftStatus status() {
    return status;
  }

  /** Queues an event, blocking while the queue is full. Does nothing after a stop. */
  public void submit(Event event) {
    Request queued = new Queued(event);
    try {
      while (running && !processing_queue.offer(queued, 100, TimeUnit.MILLISECONDS)) {
        // full: the sender waits, which slows its connection down
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Queues an event without blocking. Returns false if the queue is full or Raft stopped. */
  public boolean trySubmit(Event event) {
    Request queued = new Queued(event);
    return running
        && processing_queue.offer(queued)
        && (running || !processing_queue.remove(queued));
  }

  /**
   * Runs an event and waits for it; false if the thread has ended or does not get to it in time.
   */
  public boolean await(Event event, Duration limit) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    boolean accepted =
        trySubmit((n, now) -> {
          event.run(n, now);
          done.complete(null);
        });
    try {
      if (accepted) {
        done.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      }
      return accepted;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException _) {
      return false;
    }
  }

  /** The library's elections call this when their channel disconnects, and at no other time. */
  @Override
  public RAFT setLeaderAndTerm(@Nullable Address ignored) {
    submit(RaftNode::resign);
    return this;
  }

  /** One iteration of the Raft thread. Handles failures, because the library would swallow them. */
  @Override
  protected void processQueue() {
    try {
      resend_interval = Math.max(untilTick(tickedAt, now()), node.idleUntil() - now());
      super.processQueue();
      if (!running) {
        end("closed");
      } else if (now() - tickedAt >= TICK) {
        process(List.of());
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Returns the time left until the next tick, so that events do not delay ticks. */
  static long untilTick(long tickedAt, long now) {
    return Math.max(1, tickedAt + TICK - now);
  }

  @Override
  protected void process(List<Request> drained) {
    long startNanos = System.nanoTime();
    batch.addAll(drained);
    while (!batch.isEmpty()) {
      ((Queued) batch.remove()).event.run(node, now());
    }
    node.flush(now());
    if (now() - tickedAt >= TICK) {
      tickedAt = now();
      node.tick(tickedAt);
      node.flush(now());
    }
    status = node.status(Optional.empty());
    recordStall(Duration.ofNanos(System.nanoTime() - startNanos));
  }

  private void recordStall(Duration took) {
    if (took.compareTo(longestStall) > 0) {
      longestStall = took;
      if (took.compareTo(LONG_STALL) > 0) {
        LOG.log(System.Logger.Level.WARNING, "the Raft thread stalled for {0} ms", took.toMillis());
      }
    }
  }

  /** Stops Raft even if logging fails on a full heap, or the runner would continue. */
  private void fail(Throwable cause) {
    running = false;
    String why = "Raft has stopped on this manager";
    try {
      why += ": " + cause.getMessage();
      LOG.log(System.Logger.Level.ERROR, why, cause);
    } finally {
      endAndReport(why);
    }
  }

  private void endAndReport(String why) {
    try {
      end(why);
    } finally {
      onFailure.accept(why);
    }
  }

  private void end(String why) {
    runner.stop();
    Thread.interrupted(); // clear the runner's interrupt, which would close the next file
    try {
      node.close();
    } finally {
      status = node.status(Optional.of(why));
      processing_queue.drainTo(batch);
      batch.forEach(request -> ((Queued) request).event.onDropped());
      batch.clear();
    }
  }

  /**
   * Ends the thread between two batches, and not by the library's interrupt, which would close the
   * log in the middle of a write. Not to be called on that thread.
   */
  @Override
  public void stop() {
    running = false;
    thread.ifPresent(raftThread -> {
      processing_queue.offer(new Queued((_, _) -> {})); // wakes it
      Threads.join(Duration.ofSeconds(10), raftThread);
    });
  }
}
