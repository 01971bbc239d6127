package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.history.HistoryFeed;
import dev.waggle.manager.adapter.history.HistoryProjector;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.node.DataDirectoryRefused;
import dev.waggle.manager.adapter.node.RaftKeys;
import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.adapter.raft.RaftConfig;
import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.DirectoryFiles;
import dev.waggle.manager.adapter.raft.disk.LogCipher;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.MachineProbes;
import dev.waggle.manager.app.manager.ManagerRuntime;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.LogStart;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.RaftTuning;
import dev.waggle.manager.core.raft.StoredSnapshot;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Opens a manager's log, and all that is built on it, from the node's directory. */
final class ManagerStart implements AutoCloseable {
  private static final Duration SOLE_JOIN_TIMEOUT = Duration.ofMillis(300);

  private final NodeRuntime runtime;
  private final DataDirectory dataDirectory;
  private final HistoryProjector history;
  private final Optional<String> acceptedLostRecord;
  private final Runnable stateChanged;
  private final MachineProbes probes;

  /**
   * @param acceptedLostRecord the value of {@code --accept-cut}; see {@link RaftConfig}
   */
  ManagerStart(
      NodeRuntime runtime,
      HistoryProjector history,
      Optional<String> acceptedLostRecord,
      Runnable stateChanged) {
    this.runtime = runtime;
    this.dataDirectory = runtime.dataDirectory();
    this.history = history;
    this.acceptedLostRecord = acceptedLostRecord;
    this.stateChanged = stateChanged;
    this.probes = new MachineProbes(runtime.peers());
  }

  void start(NodeIdentity self, LogStart mode) {
    RaftConfig config = config(self, mode == LogStart.EXISTING_OR_EMPTY);
    // Include the epoch, because a swarm that was recreated from older data reuses log indexes.
    runtime.events().onOpening(self.clusterId() + "/" + self.epoch().count());
    EventFeed events = new EventFeed(runtime.events(), self.nodeId(), config.raftId());
    HistoryFeed feed = history.feed(new HistoryLine(self.clusterId(), self.epoch()));
    LogWatcher watcher = new LogWatcher(runtime, feed, events, probes, stateChanged);
    runtime
        .current()
        .setRuntime(
            mode == LogStart.FORCED
                ? ManagerRuntime.force(self.nodeId(), config, cipher(dataDirectory), watcher)
                : ManagerRuntime.open(self.nodeId(), config, cipher(dataDirectory), watcher));
    events.onReplayDone();
  }

  private RaftConfig config(NodeIdentity self, boolean mayHaveNoLog) {
    RaftMembership member = self.raftMember().orElseThrow();
    InetSocketAddress bind = Addressing.socketAddress(self.listeners().raft());
    return new RaftConfig(
        dataDirectory.raftDirectory(),
        member.raftId(),
        member.voters().stream().map(RaftMembership.Voter::raftId).toList(),
        bind,
        Stream.concat(addresses(member.voters()).stream(), Stream.of(bind)).distinct().toList(),
        RaftConfig.group(self.clusterId(), self.epoch()),
        Optional.of(tls()),
        member.isAlone()
            ? RaftTuning.DEFAULT.withJoinTimeout(SOLE_JOIN_TIMEOUT)
            : RaftTuning.DEFAULT,
        acceptedLostRecord,
        mayHaveNoLog);
  }

  /** Returns the TLS context for inbound and outbound Raft connections. */
  private SSLContext tls() {
    CurrentManager current = runtime.current();
    return runtime
        .openTls()
        .raftContext(
            PeerRule.MANAGER.and(peer ->
                current.refusesOnRaftPort(peer.nodeId())
                    ? Optional.of("node " + peer.nodeId() + " is not a manager any more")
                    : Optional.empty()),
            peerCert ->
                !runtime.isOwnCertificate(peerCert)
                    && runtime
                        .certificates()
                        .refusesOnRaftPort(peerCert, current.leaderNode().isPresent()));
  }

  void connect(List<RaftMembership.Voter> voters) {
    runtime.current().group().ifPresent(group -> group.updateManagers(addresses(voters)));
  }

  private static List<InetSocketAddress> addresses(List<RaftMembership.Voter> voters) {
    return voters.stream().map(voter -> Addressing.socketAddress(voter.addr())).toList();
  }

  /** Creates a log that begins with this state, and has one voter. */
  void createLog(String raftId, ClusterState state) {
    LogCipher cipher = cipher(dataDirectory);
    try (ChecksummedLog log =
        ChecksummedLog.open(DirectoryFiles.open(dataDirectory.raftDirectory()), cipher)) {
      log.vote(state.appliedTerm(), Optional.empty());
      log.install(
          new StoredSnapshot(
              state.appliedIndex(),
              state.appliedTerm(),
              List.of(raftId),
              () -> EntryCodec.encode(state.snapshot())));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write the Raft log in " + dataDirectory.raftDirectory(), e);
    }
  }

  static LogCipher cipher(DataDirectory dataDirectory) {
    try {
      return LogCipher.of(RaftKeys.byNumber(dataDirectory.raftKey()));
    } catch (DataDirectoryRefused e) {
      throw new DamagedLogException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    probes.close();
  }
}
