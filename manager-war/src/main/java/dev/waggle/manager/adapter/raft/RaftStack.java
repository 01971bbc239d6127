package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.adapter.raft.library.RaftAddresses;
import dev.waggle.manager.adapter.raft.library.RunningRaft;
import dev.waggle.manager.core.raft.RaftMessage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.JChannel;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.NO_DUPES;

/**
 * One JGroups channel with the Raft and election protocols on top. It can connect only once. All
 * settings are explicit, because the library's defaults do not fit.
 */
final class RaftStack implements AutoCloseable {
  /** How many discovery requests a joining non-voter sends, because one may be lost. */
  private static final int LEARNER_DISCOVERIES = 8;

  private final JChannel channel;
  private final RaftTransport tcp;
  private final TCPPING discovery;
  private final RaftProtocol raft;

  private RaftStack(JChannel channel, RaftTransport tcp, TCPPING discovery, RaftProtocol raft) {
    this.channel = channel;
    this.tcp = tcp;
    this.discovery = discovery;
    this.raft = raft;
  }

  static RaftStack create(
      RaftConfig config,
      List<InetSocketAddress> managers,
      RunningRaft running,
      LowDiskMembers lowDiskMembers)
      throws Exception {
    RaftTransport tcp = transport(config);
    tcp.setManagers(managers);
    TCPPING discovery = new TCPPING();
    discovery.portRange(0).setInitialHosts(hosts(config, managers)).returnEntireCache(true);
    if (config.isLearner()) {
      discovery.setValue("num_discovery_runs", LEARNER_DISCOVERIES);
    }
    RaftProtocol raft = new RaftProtocol(running, lowDiskMembers);
    ElectionProtocol election = new ElectionProtocol(running, raft);
    raft.setElection(election);
    VERIFY_SUSPECT2 verification = new VERIFY_SUSPECT2();
    JChannel channel =
        new JChannel(
            tcp,
            discovery,
            new SplitDetector(() -> running.status().voters()),
            new SilenceDetector(tcp, verification, () -> running.status().silenceLimit())
                .setTimeout(config.tuning().leaderTimeout().toMillis())
                .setInterval(300),
            verification,
            new NAKACK2().useMcastXmit(false),
            new UNICAST3(),
            new STABLE(),
            new NO_DUPES(),
            new GMS().setJoinTimeout(joinTimeout(config).toMillis()).printLocalAddress(false),
            election,
            raft);
    channel.name(config.raftId()).addAddressGenerator(() -> RaftAddresses.random(config.raftId()));
    // The channel creates a diagnostics handler, which would answer any multicast without TLS.
    tcp.getDiagnosticsHandler().setEnabled(false);
    return new RaftStack(channel, tcp, discovery, raft);
  }

  private static RaftTransport transport(RaftConfig config) {
    RaftTransport tcp = new RaftTransport();
    InetAddress advertised = config.bind().getAddress();
    tcp.setBindAddress(ListenAddress.bindAddress(advertised))
        .setBindPort(config.bind().getPort())
        .setPortRange(0)
        .setExternalAddr(advertised)
        .setExternalPort(config.bind().getPort())
        .setBundler(new RaftBundler());
    tcp.enableSuspectEvents(true);
    tcp.getThreadPool().setMaxThreads(50);
    config.tls().map(RaftTls::sockets).ifPresent(tcp::setSocketFactory);
    return tcp;
  }

  /** Short for a sole voter, which expects no answers. */
  private static Duration joinTimeout(RaftConfig config) {
    return config.isSoleVoter() ? Duration.ofMillis(300) : config.tuning().joinTimeout();
  }

  private static List<InetSocketAddress> hosts(
      RaftConfig config, List<InetSocketAddress> managers) {
    List<InetSocketAddress> hosts = new ArrayList<>(managers);
    if (!hosts.contains(config.bind())) {
      hosts.add(config.bind());
    }
    return hosts;
  }

  void connect(String group) throws Exception {
    channel.connect(group);
  }

  boolean hasOtherMembers() {
    return channel.getView() != null && channel.getView().size() > 1;
  }

  /** After closing: whether a manager accepted a connection but may have been too busy. */
  boolean hasReachedPeer() {
    return tcp.hasReachedPeer();
  }

  void setManagers(RaftConfig config, List<InetSocketAddress> managers) {
    discovery.setInitialHosts(hosts(config, managers));
    tcp.setManagers(managers);
  }

  void send(String to, RaftMessage message) {
    raft.send(to, message);
  }

  /** While certificates are replaced, a broken connection must not look like a dead member. */
  void suspectOnBrokenConnection(boolean suspect) {
    tcp.enableSuspectEvents(suspect);
  }

  void reconnect() {
    tcp.closeConnections();
  }

  JChannel channel() {
    return channel;
  }

  @Override
  public void close() {
    channel.close();
  }
}
