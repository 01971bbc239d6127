package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.node.Hosting;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jgroups.JChannel;
import org.jgroups.logging.LogFactory;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.NO_DUPES;

/**
 * One JGroups channel with our two protocols on top; for one connection only, since a channel
 * cannot be connected twice. Every setting is named here, because the library's defaults are not
 * ours.
 */
final class RaftStack implements AutoCloseable {
  /** Kept: a logger that nobody holds forgets its level. Each refused peer would print a trace. */
  private static final List<Logger> CONNECTIONS =
      List.of(
          Logger.getLogger(RaftPort.class.getName()),
          Logger.getLogger(RaftTransport.class.getName()));

  private static final Logger LIBRARY = Logger.getLogger("org.jgroups");

  /** A learner waits long for an answer, and asks so often meanwhile: a request may be lost. */
  private static final int LEARNER_DISCOVERIES = 8;

  static {
    LogFactory.useJdkLogger(true); // before any other class of JGroups: slf4j may be around
    CONNECTIONS.forEach(logger -> logger.setLevel(Level.SEVERE));
    if (!Hosting.shared()) { // WildFly's own cluster logs under the same name
      LIBRARY.setLevel(Level.WARNING);
    }
  }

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

  static RaftStack create(RaftConfig config, List<InetSocketAddress> managers, RaftLoop loop)
      throws Exception {
    RaftTransport tcp = transport(config);
    tcp.managers(managers);
    TCPPING discovery = new TCPPING();
    discovery.portRange(0).setInitialHosts(hosts(config, managers)).returnEntireCache(true);
    if (config.isLearner()) {
      discovery.setValue("num_discovery_runs", LEARNER_DISCOVERIES);
    }
    RaftProtocol raft = new RaftProtocol(loop, config.raftId());
    ElectionProtocol election = new ElectionProtocol(raft);
    raft.election(election);
    VERIFY_SUSPECT2 verification = new VERIFY_SUSPECT2();
    JChannel channel =
        new JChannel(
            tcp,
            discovery,
            new MERGE3().setMinInterval(500).setMaxInterval(1500),
            new SilenceDetector(tcp, verification, () -> loop.status().silenceLimit())
                .setTimeout(config.tuning().silence().toMillis())
                .setInterval(300),
            verification,
            new NAKACK2().useMcastXmit(false),
            new UNICAST3(),
            new STABLE(),
            new NO_DUPES(),
            new GMS().setJoinTimeout(joinTimeout(config).toMillis()).printLocalAddress(false),
            election,
            raft);
    channel.name(config.raftId());
    return new RaftStack(channel, tcp, discovery, raft);
  }

  private static RaftTransport transport(RaftConfig config) {
    RaftTransport tcp = new RaftTransport();
    InetAddress told = config.bind().getAddress();
    tcp.setBindAddress(ListenAddress.listening(told))
        .setBindPort(config.bind().getPort())
        .setPortRange(0)
        .setExternalAddr(told)
        .setExternalPort(config.bind().getPort())
        .setBundler(new RaftBundler());
    tcp.enableSuspectEvents(true);
    tcp.getThreadPool().setMaxThreads(50);
    config.tls().map(RaftTls::sockets).ifPresent(tcp::setSocketFactory);
    return tcp;
  }

  /** A node alone waits in vain for others to answer. */
  private static Duration joinTimeout(RaftConfig config) {
    return config.isAlone() ? Duration.ofMillis(300) : config.tuning().joinTimeout();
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

  /** Whether somebody else is in the view. */
  boolean hasCompany() {
    return channel.getView() != null && channel.getView().size() > 1;
  }

  /** After it was closed: whether there is another manager that may only have had no time. */
  boolean isAnswered() {
    return tcp.isAnswered();
  }

  void managers(RaftConfig config, List<InetSocketAddress> managers) {
    discovery.setInitialHosts(hosts(config, managers));
    tcp.managers(managers);
  }

  void send(String to, RaftMessage message) {
    raft.send(to, message);
  }

  /** While keys are exchanged, a broken connection must not look like a dead member. */
  void suspectOnBrokenConnection(boolean suspect) {
    tcp.enableSuspectEvents(suspect);
  }

  void reconnect() {
    tcp.hangUp();
  }

  JChannel channel() {
    return channel;
  }

  @Override
  public void close() {
    channel.close();
  }
}
