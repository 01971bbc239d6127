package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.HomeRefused;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.adapter.node.RaftKeys;
import dev.waggle.manager.adapter.raft.RaftConfig;
import dev.waggle.manager.adapter.raft.disk.LogCipher;
import dev.waggle.manager.app.manager.ManagerRuntime;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.RaftTuning;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Opens a manager's log with what the node's directory holds. */
final class ManagerStart {
  private static final Duration FOUNDING_JOIN_TIMEOUT = Duration.ofMillis(300);

  private ManagerStart() {}

  /**
   * Opens the log of a manager and what is built on it.
   *
   * @param tls for the connections to the other managers, both ways
   */
  static ManagerRuntime open(
      NodeHome home,
      NodeIdentity identity,
      SSLContext tls,
      Optional<String> acceptCut,
      ManagerRuntime.Watcher watcher) {
    RaftSeat seat =
        identity
            .seat()
            .orElseThrow(() -> new IllegalStateException(identity.nodeId() + " has no seat"));
    InetSocketAddress bind = Addressing.socketAddress(identity.listeners().raft());
    List<String> voters = seat.voters().stream().map(RaftSeat.Voter::raftId).toList();
    List<InetSocketAddress> managers =
        Stream.concat(
                seat.voters().stream().map(v -> Addressing.socketAddress(v.addr())),
                Stream.of(bind))
            .distinct()
            .toList();
    RaftConfig config =
        new RaftConfig(
            home.raftDirectory(),
            seat.raftId(),
            voters,
            bind,
            managers,
            RaftConfig.group(identity.clusterId(), identity.epoch()),
            Optional.of(tls),
            tuning(voters, seat.raftId()),
            acceptCut,
            mayHaveNoLog(identity, seat));
    LogCipher cipher = cipher(home);
    return ForceNewCluster.isUnfinished(identity)
        ? ManagerRuntime.force(identity.nodeId(), config, cipher, watcher)
        : ManagerRuntime.open(identity.nodeId(), config, cipher, watcher);
  }

  /**
   * One that may vote had a log before: its own id is among the voters on disk only after that. A
   * founder has told nobody of its swarm before it is settled.
   */
  private static boolean mayHaveNoLog(NodeIdentity identity, RaftSeat seat) {
    return seat.isAlone() ? identity.stage() == NodeIdentity.Stage.ISSUED : !seat.includesSelf();
  }

  static LogCipher cipher(NodeHome home) {
    try {
      return LogCipher.of(RaftKeys.numbered(home.raftKey()));
    } catch (HomeRefused e) {
      throw new DamagedLogException(String.valueOf(e.getMessage()), e);
    }
  }

  private static RaftTuning tuning(List<String> voters, String raftId) {
    return voters.equals(List.of(raftId))
        ? RaftTuning.DEFAULT.withJoinTimeout(FOUNDING_JOIN_TIMEOUT)
        : RaftTuning.DEFAULT;
  }
}
