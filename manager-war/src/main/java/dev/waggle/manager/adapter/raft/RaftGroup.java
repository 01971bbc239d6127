package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.DirectoryFiles;
import dev.waggle.manager.adapter.raft.disk.LogCipher;
import dev.waggle.manager.adapter.raft.disk.LogFiles;
import dev.waggle.manager.adapter.raft.library.RunningRaft;
import dev.waggle.manager.core.raft.CommittedEntry;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.LostRecord;
import dev.waggle.manager.core.raft.MembershipRefusedException;
import dev.waggle.manager.core.raft.NotLeaderException;
import dev.waggle.manager.core.raft.OutcomeUnknownException;
import dev.waggle.manager.core.raft.RaftMember;
import dev.waggle.manager.core.raft.RaftNode;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.raft.Replica;
import dev.waggle.manager.core.raft.StateMachine;
import dev.waggle.manager.core.reading.monitor.LogSpace;
import dev.waggle.node.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jgroups.JChannel;

/**
 * A member of the replicated log, from open to close. All methods may be called from any thread and
 * return at once, except {@link #open}, {@link #forceNewCluster} and {@link #close}. Futures
 * complete on the group's threads, so callbacks must be short. Those of proposals and reads run on
 * the Raft thread itself, to save a wake-up, and must never block.
 */
public final class RaftGroup implements AutoCloseable {
  /** The largest payload of one entry. */
  public static final int MAX_PAYLOAD = 2 << 20;

  private static final System.Logger LOG = System.getLogger(RaftGroup.class.getName());
  private static final Duration ELECTION_WAIT = Duration.ofSeconds(60);

  static {
    JGroupsLogs.configure();
  }

  private final RaftConfig config;
  private final ChecksummedLog log;
  private final StateMachine machine;
  private final RunningRaft raft;
  private final LogFiles files;
  private final LogUpkeep upkeep;
  private final LowDiskMembers lowDiskMembers;
  private volatile Optional<LogCipher> nextCipher = Optional.empty();
  private final ExecutorService callbackExecutor;
  private final RaftChannel connection;
  private boolean closed;

  private RaftGroup(
      RaftConfig config, LogFiles files, ChecksummedLog log, StateMachine machine, boolean forced) {
    this.config = config;
    this.log = log;
    this.machine = machine;
    this.files = files;
    this.lowDiskMembers = new LowDiskMembers(config.raftId(), files::isShortOfSpace);
    this.connection = new RaftChannel(config, lowDiskMembers);
    this.upkeep = new LogUpkeep(config.raftId());
    this.callbackExecutor =
        Executors.newSingleThreadExecutor(
            task -> Threads.daemon("raft-answers-" + config.raftId(), task));
    RaftMember member = new RaftMember(config.raftId(), config.voters(), config.tuning());
    Replica replica = new Replica(member, log, machine, this::inBackground);
    this.raft = new RunningRaft(replica, connection::send, forced, this::onFatalError);
  }

  /**
   * Opens the log, loads the state machine from it and connects: as a new group of one (empty log,
   * voters are this member alone), as a member that restarts, or as a learner that joins (voters
   * without this member). Blocks up to about ten seconds, or two minutes if the other managers are
   * busy; never call it on a request thread.
   *
   * @throws DamagedLogException if nothing of this member's log may be used
   * @throws RaftStartException with one line that says what to do; nothing is left open then
   */
  public static RaftGroup open(RaftConfig config, LogCipher cipher, StateMachine machine) {
    return open(config, cipher, machine, DirectoryFiles::open, false);
  }

  /**
   * @param disk opens the log's directory; tests use it to inject faults
   */
  static RaftGroup open(
      RaftConfig config,
      LogCipher cipher,
      StateMachine machine,
      Function<Path, LogFiles> disk,
      boolean forced) {
    RaftChannel.requireFree(config.bind());
    LogFiles files = disk.apply(config.dir());
    ChecksummedLog log = openLog(files, cipher, config.mayBeNew());
    try {
      LossAtStart.check(config, log, forced);
      RaftGroup group = new RaftGroup(config, files, log, machine, forced);
      group.begin();
      return group;
    } catch (RuntimeException | Error e) {
      closeQuietly(log);
      throw e;
    }
  }

  /**
   * Starts a new group from this member's log, after the quorum is lost for good. The caller must
   * first save the new epoch as pending (R11) and name the group after it. The configured voters
   * are ignored. Returns when this member leads, all entries of its log are applied and a snapshot
   * with itself as the only voter is on disk.
   */
  public static RaftGroup forceNewCluster(
      RaftConfig config, LogCipher cipher, StateMachine machine) {
    RaftConfig soleVoterConfig =
        config.withVoters(List.of(config.raftId())).withManagers(List.of(config.bind()));
    RaftGroup group = open(soleVoterConfig, cipher, machine, DirectoryFiles::open, true);
    try {
      group.awaitLeading();
      group.snapshot().get(60, TimeUnit.SECONDS);
      return group;
    } catch (Exception e) {
      group.close();
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt(); // shutting down: the next start resumes
      }
      throw new RaftStartException(
          "--force-new-cluster failed to start the cluster (" + e + "): try again", e);
    }
  }

  private void awaitLeading() throws Exception {
    long deadline = RunningRaft.now() + ELECTION_WAIT.toMillis();
    while (true) {
      try {
        readIndex().get(ELECTION_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (ExecutionException e) {
        if (RunningRaft.now() > deadline) {
          throw e;
        }
        Thread.sleep(20);
      }
    }
  }

  private static ChecksummedLog openLog(LogFiles files, LogCipher cipher, boolean mayBeNew) {
    try {
      return ChecksummedLog.open(files, cipher, mayBeNew);
    } catch (RuntimeException | Error e) {
      closeQuietly(files);
      throw e;
    }
  }

  private static void closeQuietly(Closeable closeable) {
    try {
      closeable.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot close the Raft log", e);
    }
  }

  private void begin() {
    raft.start();
    upkeep.scheduleReserveRefill(files);
    try {
      connection.connect(raft);
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  private void inBackground(Runnable work, Runnable then) {
    upkeep
        .run(work)
        .whenComplete((_, e) ->
            raft.submit((_, _) -> {
              if (e != null) {
                throw new IllegalStateException("cannot create a snapshot: " + e.getMessage(), e);
              }
              then.run();
            }));
  }

  /** Called on the Raft thread. Closing the channel blocks, so it runs on another thread. */
  private void onFatalError(String why) {
    machine.stopped(why);
    Threads.daemon("raft-leaving-" + config.raftId(), connection::close).start();
  }

  /**
   * Proposes an entry in a term in which this member leads.
   *
   * <p>Answered once the entry is committed and applied here. Fails with {@link NotLeaderException}
   * if it certainly is not in the log, with {@link OutcomeUnknownException} if the outcome is
   * unknown after the proposal timeout and this member no longer leads.
   *
   * @throws IllegalArgumentException if the payload is empty or larger than {@link #MAX_PAYLOAD}
   */
  public CompletableFuture<CommittedEntry> propose(long term, byte[] payload) {
    if (payload.length == 0 || payload.length > MAX_PAYLOAD) {
      throw new IllegalArgumentException("payload of " + payload.length + " bytes");
    }
    byte[] copy = payload.clone();
    return submitDirect((node, now, done) -> node.propose(now, term, copy, done));
  }

  /**
   * Returns an index that covers all writes acknowledged before this call. The future completes
   * once this member has applied that index. Fails with {@link NotLeaderException} if this member
   * does not lead or no majority confirms it.
   */
  public CompletableFuture<Long> readIndex() {
    return submitDirect((node, _, done) -> node.read(done));
  }

  /** Like {@link #readIndex()}, but fails unless this member leads in exactly this term. */
  public CompletableFuture<Long> readIndex(long term) {
    return submitDirect((node, _, done) -> node.read(term, done));
  }

  /**
   * Makes a connected and caught-up learner a voter; on the leader only. Fails with {@link
   * NotLeaderException}, {@link MembershipRefusedException} or {@link OutcomeUnknownException}.
   */
  public CompletableFuture<Void> addVoter(String raftId) {
    return change(raftId, true);
  }

  /**
   * Removes a voter, reachable or not; otherwise as {@link #addVoter}. The leader may be removed.
   */
  public CompletableFuture<Void> removeVoter(String raftId) {
    return change(raftId, false);
  }

  private CompletableFuture<Void> change(String raftId, boolean add) {
    CompletableFuture<CommittedEntry> changed =
        submit((node, now, done) -> node.changeVoter(now, raftId, add, done));
    return changed.thenApply(_ -> null);
  }

  /** Gives up leadership, if held, so that another member takes it at once. */
  public CompletableFuture<Void> resign() {
    return submit((node, now, done) -> {
      node.resign(now);
      done.complete(null);
    });
  }

  /** Makes a snapshot now; done when it is on disk. */
  public CompletableFuture<Void> snapshot() {
    return submit((node, _, done) -> node.snapshot(() -> done.complete(null)));
  }

  /** Re-encrypts the log with a cipher that has one more key. Completes when it is on disk. */
  public CompletableFuture<Void> reseal(LogCipher next) {
    nextCipher = Optional.of(next); // a retry must not use an older cipher
    return upkeep.run(() -> nextCipher.ifPresent(log::reseal));
  }

  public LogSpace space() {
    if (log.hasRunOutOfSpace()) {
      return LogSpace.EXHAUSTED;
    }
    return files.isShortOfSpace() ? LogSpace.SHORT : LogSpace.ENOUGH;
  }

  /** On the leader: the voters that are short of disk space, if no quorum is left without them. */
  public List<String> fullDisks() {
    RaftStatus status = status();
    List<String> reachableVoters =
        status.voters().stream().filter(status.reachable()::contains).toList();
    List<String> full = reachableVoters.stream().filter(lowDiskMembers::includes).toList();
    return reachableVoters.size() - full.size() < status.majority() ? full : List.of();
  }

  public RaftStatus status() {
    return raft.status();
  }

  /** Returns the time since the Raft thread's last tick. It ticks at least thrice a second. */
  public Duration sinceLastStep() {
    return raft.sinceLastStep();
  }

  /** The last record of the log, if it is damaged and no leader has sent it again. */
  public Optional<LostRecord> lostRecord() {
    return log.lostRecord();
  }

  public boolean wasCaughtUpWithin(Duration time) {
    return raft.wasCaughtUpWithin(time);
  }

  /** Sets the managers' Raft addresses, by which a partitioned member finds them again. */
  public void updateManagers(List<InetSocketAddress> addresses) {
    connection.setManagers(addresses);
  }

  /**
   * Sets whether a broken connection makes its peer a suspect. Callers turn this off for some
   * seconds while the managers' certificates are replaced.
   */
  public void suspectOnBrokenConnection(boolean suspect) {
    connection.suspectOnBrokenConnection(suspect);
  }

  /** Closes all connections, so that new ones use the current certificate. */
  public void reconnect() {
    connection.reconnect();
  }

  private interface Request<T> {
    void run(RaftNode node, long now, FutureCallback<T> done);
  }

  private <T> CompletableFuture<T> submit(Request<T> request) {
    return submitDirect(request).thenApplyAsync(result -> result, callbackExecutor());
  }

  private <T> CompletableFuture<T> submitDirect(Request<T> request) {
    FutureCallback<T> done = new FutureCallback<>();
    RunningRaft.Event event =
        new RunningRaft.Event() {
          @Override
          public void run(RaftNode node, long now) {
            request.run(node, now, done);
          }

          @Override
          public void onDropped() {
            String why = config.raftId() + " is closed or overloaded";
            done.failed(new NotLeaderException(why));
          }
        };
    if (!raft.trySubmit(event)) {
      event.onDropped();
    }
    return done;
  }

  private Executor callbackExecutor() {
    return task -> {
      try {
        callbackExecutor.execute(task);
      } catch (RejectedExecutionException _) {
        task.run();
      }
    };
  }

  /**
   * Hands leadership on, leaves the group, closes the log. When it returns no thread of the group
   * runs, and the same directory can be opened again.
   */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    raft.await((node, now) -> node.resign(now), Duration.ofSeconds(1));
    connection.close();
    raft.stop();
    shutDown(upkeep.thread());
    shutDown(callbackExecutor);
    closeQuietly(log);
  }

  /** Returns the current channel, into which tests inject faults. */
  Optional<JChannel> channel() {
    return connection.channel();
  }

  private static void shutDown(ExecutorService executor) {
    executor.shutdown();
    try {
      executor.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
