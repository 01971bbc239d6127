package dev.waggle.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.waggle.agent.adapter.managerlink.HttpManagers;
import dev.waggle.agent.adapter.managerlink.ManagerClient.Session;
import dev.waggle.agent.adapter.managerlink.ManagerFailure;
import dev.waggle.agent.adapter.managerlink.NodeTls;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.manager.adapter.gate.Gate;
import dev.waggle.manager.adapter.gate.GateConfig;
import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.Certificates.Listing;
import dev.waggle.manager.adapter.gate.access.Clients;
import dev.waggle.manager.adapter.gate.access.ConsoleUsers;
import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.manager.adapter.gate.agents.HeartbeatReceiver;
import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.adapter.gate.events.EventSources;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Identity;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.SessionId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The agent's client against the gate, over TLS. */
@Timeout(120)
class HeartbeatStreamTest {
  private static final ClusterId SWARM = new ClusterId("c".repeat(25));
  private static final NodeId NODE = new NodeId("n".repeat(25));
  private static final SessionId ID = new SessionId("s".repeat(25));
  private static final Heartbeat FIRST =
      new Heartbeat(1, Optional.empty(), Optional.of("two\nlines"), List.of());
  private static final Heartbeat SECOND =
      new Heartbeat(2, Optional.empty(), Optional.empty(), List.of());

  private enum Way {
    REQUEST,
    NEWS,
    QUIET
  }

  private record Taken(NodeId node, SessionId session, Heartbeat heartbeat, Way way) {}

  private final CertificateAuthority authority =
      CertificateAuthority.create(InstantSource.system());
  private final InetSocketAddress loopback =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private final HttpServer server = HttpServer.create(loopback, 1);
  private final BlockingQueue<Taken> taken = new LinkedBlockingQueue<>();
  private final Gate gate;
  private final HttpManagers agent = client();
  private final Session session;
  private volatile boolean leads = true;
  private volatile Listing listing = Listing.LISTED;

  HeartbeatStreamTest() throws Exception {
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(exchange.getRequestMethod().equals("GET") ? 200 : 403, -1);
          exchange.close();
        });
    server.start();
    SSLContext tls =
        new ReloadableTls(NodeCertificate.of(credentials(Role.MANAGER)), InstantSource.system())
            .context(PeerRule.MEMBER);
    Manager manager = new Manager();
    gate =
        new Gate(
            new GateConfig(
                () -> server.getAddress().getPort(),
                Optional::empty,
                manager,
                _ -> true,
                manager,
                (_, _, _, answer) -> answer.accept(false),
                new EventSources(new EventJournal(InstantSource.system()), (_, _) -> {}),
                () -> Optional.of(tls),
                Optional::empty,
                manager,
                Clients.NONE,
                ConsoleUsers.NONE,
                Optional::empty,
                Optional.empty()),
            GateSecret.random());
    int port = gate.openCluster(loopback).toCompletableFuture().get().getPort();
    session =
        new Session(
            new LeaderRoute(new ManagerAddress(NODE, "127.0.0.1:" + port), false), ID, true);
  }

  @AfterEach
  void close() {
    agent.release(session);
    gate.close();
    server.stop(0);
  }

  @Test
  void a_ping_repeats_the_last_heartbeat_without_its_sample() throws Exception {
    Heartbeat sampled =
        FIRST.withUsage(Optional.of(new UsageReport(Use.of(1, 1), Optional.empty(), Map.of())));

    assertThat(sent(session, FIRST)).isEqualTo(Way.NEWS);
    assertThat(sent(session, FIRST)).isEqualTo(Way.QUIET);
    assertThat(sent(session, sampled)).isEqualTo(Way.QUIET);
    assertThat(sent(session, FIRST)).isEqualTo(Way.QUIET);
    assertThat(sent(session, SECOND)).isEqualTo(Way.NEWS);
    agent.release(session);
    assertThat(sent(session, SECOND)).isEqualTo(Way.REQUEST);
  }

  @Test
  void an_older_leader_and_a_relay_get_requests() throws Exception {
    LeaderRoute relay = new LeaderRoute(session.route().manager(), true);

    assertThat(sent(new Session(session.route(), ID), FIRST)).isEqualTo(Way.REQUEST);
    assertThat(sent(new Session(relay, ID, true), FIRST)).isEqualTo(Way.REQUEST);
  }

  @Test
  void a_node_has_one_stream_and_a_lost_one_is_dialed_again_later() throws Exception {
    sent(session, FIRST);
    HttpManagers renewed = client();
    renewed.heartbeat(session, SECOND);
    assertThat(taken.take().way()).isEqualTo(Way.NEWS);
    renewed.release(session);

    heartbeatUntil(Way.REQUEST);
    heartbeatUntil(Way.NEWS);

    assertThat(taken).filteredOn(one -> one.way() == Way.REQUEST).hasSizeGreaterThanOrEqualTo(30);
  }

  @Test
  void the_agent_learns_that_its_manager_leads_no_more() throws Exception {
    sent(session, FIRST);
    leads = false;

    assertThatThrownBy(() -> heartbeatUntil(Way.QUIET))
        .isInstanceOf(ManagerFailure.NoSession.class);
  }

  @Test
  void a_key_that_was_replaced_keeps_no_node_alive() throws Exception {
    sent(session, FIRST);
    listing = Listing.OTHER_KEY;

    assertThatThrownBy(() -> heartbeatUntil(Way.QUIET)).isInstanceOf(ManagerFailure.class);
    assertThat(taken).isEmpty();
  }

  private Way sent(Session in, Heartbeat heartbeat) throws InterruptedException {
    agent.heartbeat(in, heartbeat);
    Taken one = taken.take();
    assertThat(one).isEqualTo(new Taken(NODE, ID, heartbeat, one.way()));
    return one.way();
  }

  private void heartbeatUntil(Way way) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          agent.heartbeat(session, FIRST);
          return taken.stream().anyMatch(one -> one.way() == way);
        });
  }

  private HttpManagers client() throws GeneralSecurityException {
    HttpManagers client = HttpManagers.withTls(NodeTls.of(credentials(Role.WORKER), SWARM));
    client.extendTimeouts(Duration.ofMinutes(1));
    return client;
  }

  private NodeCredentials credentials(Role role) throws GeneralSecurityException {
    NodeKey key = NodeKey.generate();
    String signed =
        authority.sign(key.request(), new Identity(NODE, role, SWARM), Duration.ofDays(1));
    return new NodeCredentials(signed, key.pem(), authority.root().pem());
  }

  private final class Manager implements LeaderView, HeartbeatReceiver, Certificates {
    @Override
    public void receive(
        NodeId node, SessionId id, Heartbeat heartbeat, Consumer<HeartbeatResult> answer) {
      taken.add(new Taken(node, id, heartbeat, Way.REQUEST));
      answer.accept(leads ? HeartbeatResult.ACCEPTED : HeartbeatResult.NO_SESSION);
    }

    @Override
    public boolean receiveOneWay(NodeId node, SessionId id, Heartbeat heartbeat, boolean hasNews) {
      return leads && taken.add(new Taken(node, id, heartbeat, hasNews ? Way.NEWS : Way.QUIET));
    }

    @Override
    public Certificates.CertificateStatus of(X509Certificate shown) {
      return Certificates.CertificateStatus.VALID;
    }

    @Override
    public Listing listing(X509Certificate shown) {
      return listing;
    }

    @Override
    public Optional<LeaderView.Leader> leader() {
      return Optional.empty();
    }

    @Override
    public boolean thisNodeLeads() {
      return leads;
    }

    @Override
    public boolean isManager() {
      return true;
    }

    @Override
    public CompletionStage<Void> changed() {
      return new CompletableFuture<>();
    }
  }
}
