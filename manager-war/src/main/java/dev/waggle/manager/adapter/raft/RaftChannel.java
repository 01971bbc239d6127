package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.adapter.raft.library.RunningRaft;
import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.net.Ipv6;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jgroups.JChannel;

/**
 * The connection to the Raft group. Each attempt uses a new {@link RaftStack}, which can connect
 * only once. Opened and closed by one thread at a time; any thread may send.
 */
final class RaftChannel implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(RaftChannel.class.getName());
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** How long the others may take to notice that this member's previous connection is gone. */
  private static final Duration DUPLICATE_ID_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration PAUSE = Duration.ofMillis(500);

  /** How long to keep trying while a manager is reachable but too busy to respond. */
  private static final Duration BUSY_TIMEOUT = Duration.ofMinutes(2);

  /**
   * The join timeout doubles with each attempt, this many times at most. The coordinator's first
   * answer ends the wait.
   */
  private static final int MAX_DOUBLINGS = 3;

  private final RaftConfig config;
  private final LowDiskMembers lowDiskMembers;
  private volatile List<InetSocketAddress> managers;
  private volatile Optional<RaftStack> stack = Optional.empty();

  RaftChannel(RaftConfig config, LowDiskMembers lowDiskMembers) {
    this.lowDiskMembers = lowDiskMembers;
    this.config = config;
    this.managers = config.managers();
  }

  /**
   * Checks the Raft port before anything is opened.
   *
   * @throws RaftStartException if it is taken
   */
  static void requireFree(InetSocketAddress bind) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(
          new InetSocketAddress(ListenAddress.bindAddress(bind.getAddress()), bind.getPort()));
    } catch (IOException e) {
      throw new RaftStartException(
          "cannot listen on %s for managers (%s): free the port or choose another one"
              .formatted(
                  new HostAndPort(
                      Ipv6.canonical(bind.getAddress().getHostAddress()),
                      String.valueOf(bind.getPort())),
                  e.getMessage()),
          e);
    }
  }

  /** Joins the group. Retries while this member's previous process is still in the view. */
  void connect(RunningRaft raft) {
    long startedAt = RunningRaft.now();
    long refusedAt = 0;
    boolean reachedPeer = false;
    for (int attempt = 0; ; attempt++) {
      // A learner can do nothing alone, and each new attempt repeats all TLS handshakes.
      int doublings = config.isLearner() ? MAX_DOUBLINGS : Math.min(attempt, MAX_DOUBLINGS);
      Duration joinTimeout = config.tuning().joinTimeout().multipliedBy(1L << doublings);
      try {
        RaftStack newStack =
            connectOnce(config.withTuning(config.tuning().withJoinTimeout(joinTimeout)), raft);
        if (!isLoneLearner(newStack)) {
          return;
        }
        close(); // GMS made a view of this learner alone
        refusedAt = 0;
        reachedPeer |= newStack.hasReachedPeer();
      } catch (SecurityException e) {
        refusedAt = refusedAt == 0 ? RunningRaft.now() : refusedAt;
        reachedPeer = true;
        if (RunningRaft.now() - refusedAt > DUPLICATE_ID_TIMEOUT.toMillis() || !pause()) {
          throw new RaftStartException(
              "a manager with raft id " + config.raftId() + " already runs: stop it first", e);
        }
      }
      // Scale the limit: the lack of an answer may be due to this machine's own slowness.
      long scaled = CONNECT_TIMEOUT.toMillis() * raft.status().silenceLimit().toMillis();
      long limit =
          reachedPeer
              ? BUSY_TIMEOUT.toMillis()
              : scaled / config.tuning().leaderTimeout().toMillis();
      if (RunningRaft.now() - startedAt > limit) {
        throw new RaftStartException(
            "no manager answers on " + managers + ": check the addresses and the Raft port");
      }
    }
  }

  private static boolean pause() {
    try {
      Thread.sleep(PAUSE);
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean isLoneLearner(RaftStack newStack) {
    return config.isLearner() && !newStack.hasOtherMembers();
  }

  private RaftStack connectOnce(RaftConfig attemptConfig, RunningRaft raft) {
    RaftStack attempt;
    try {
      attempt = RaftStack.create(attemptConfig, managers, raft, lowDiskMembers);
    } catch (Exception e) {
      throw new RaftStartException("cannot set up the Raft connection (" + e + ")", e);
    }
    stack = Optional.of(attempt);
    try {
      attempt.connect(config.group());
      return attempt;
    } catch (Exception e) {
      close();
      if (e instanceof SecurityException refused) {
        throw refused;
      }
      throw new RaftStartException(
          "cannot connect to the managers on %s (%s): check the Raft port".formatted(managers, e),
          e);
    }
  }

  /** Leaves the group. Blocks until the other members confirm or time out. */
  @Override
  public void close() {
    stack.ifPresent(RaftStack::close);
    stack = Optional.empty();
  }

  /** Sends a message, best effort. */
  void send(String to, RaftMessage message) {
    stack.ifPresent(s -> {
      try {
        s.send(to, message);
      } catch (RuntimeException e) {
        LOG.log(
            System.Logger.Level.DEBUG,
            "cannot send a message to " + to,
            e); // as if lost on the way
      }
    });
  }

  void setManagers(List<InetSocketAddress> addresses) {
    managers = List.copyOf(addresses);
    stack.ifPresent(s -> s.setManagers(config, managers));
  }

  void suspectOnBrokenConnection(boolean suspect) {
    stack.ifPresent(s -> s.suspectOnBrokenConnection(suspect));
  }

  void reconnect() {
    stack.ifPresent(RaftStack::reconnect);
  }

  Optional<JChannel> channel() {
    return stack.map(RaftStack::channel);
  }
}
