package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.app.manager.PeerHttp;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.RootCommands;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.CaConfig;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.node.AssignedRole;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.NodeCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Managers that fetch their next certificate while they work. */
class RenewalIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Path dir;
  private LoopbackNode leader;
  private LoopbackNode other;

  @BeforeEach
  void two_managers() throws IOException {
    dir = Files.createTempDirectory("wgl");
    leader = new LoopbackNode(dir, "m1").start();
    leader.init(false);
    other = new LoopbackNode(dir, "m2").start();
    other.join(leader, Role.MANAGER);
  }

  @AfterEach
  void end() throws IOException {
    other.close();
    leader.close();
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  @Test
  void the_next_certificate_is_shown_and_nothing_is_closed_for_it() throws Exception {
    for (LoopbackNode node : new LoopbackNode[] {other, leader}) {
      NodeCredentials before = node.dataDirectory().credentials().orElseThrow();
      Optional<RaftGroup> group = node.current().group();
      node.dieAfter(Integer.MAX_VALUE);
      assertThat(shown(node)).isEqualTo(certificate(before));

      Swarm.writeAssignedRole(node, Role.WORKER); // the leader grants the manager role again

      await()
          .atMost(TIMEOUT)
          .until(() -> !node.dataDirectory().credentials().orElseThrow().equals(before));
      NodeCredentials after = node.dataDirectory().credentials().orElseThrow();
      await().atMost(TIMEOUT).until(() -> shown(node).equals(certificate(after)));
      assertThat(after.key()).isNotEqualTo(before.key());
      assertThat(node.current().group()).isEqualTo(group);
      assertThat(node.steps()).as("nothing was opened or closed").isEmpty();
      assertThat(node.identity().orElseThrow().role()).isEqualTo(Role.MANAGER);
      assertThat(leader.current().read().nodes().get(node.id()).orElseThrow().bookkeeping())
          .satisfies(kept ->
              assertThat(kept.certificatePem().orElseThrow())
                  .isEqualTo(after.certificate() + before.certificate()));
    }
    assertThat(leader.current().log().voters()).hasSize(2);
  }

  @Test
  void whatever_the_agent_was_told_before_a_later_word_is_asked_about_again() {
    NodeCredentials first = other.dataDirectory().credentials().orElseThrow();
    Swarm.writeAssignedRole(other, Role.WORKER);
    NodeCredentials second = changedFrom(first);
    Swarm.writeAssignedRole(other, Role.MANAGER);
    Swarm.writeAssignedRole(other, Role.WORKER);
    changedFrom(second);
  }

  @Test
  void a_rotation_outlasts_restarts_and_then_the_old_root_opens_nothing() throws Exception {
    report(Optional.of(swarm().bookkeeping().trustMark()));
    Cluster before = swarm();
    long version = before.version().index();
    ClusterSpec spec =
        before.spec().withCaConfig(CaConfig.DEFAULT.withForceRotate(Optional.of(1L)));
    NodeCredentials old = other.dataDirectory().credentials().orElseThrow();
    leader
        .current()
        .submit(
            RootCommands.withRotation(
                ClusterCommands.update(version, spec, TokenRotation.NONE),
                before,
                version,
                spec,
                new Roots(InstantSource.system())));
    fetch(leader);
    leader = leader.restarted();
    SSLContext former = other.clientTls();
    PeerHttp standing = new PeerHttp(() -> Optional.of(former));
    step();
    assertThat(ping(standing)).isEqualTo(200);

    fetch(leader);
    assertThatThrownBy(() -> ping(standing)).isInstanceOf(IOException.class);
    other = other.restarted();
    step();
    step();

    assertThat(swarm().rootRotationInProgress()).isFalse();
    assertThat(other.dataDirectory().credentials().orElseThrow().root()).isNotEqualTo(old.root());
    assertThat(ping(new PeerHttp(() -> Optional.of(other.clientTls())))).isEqualTo(200);
  }

  private int ping(PeerHttp by) throws IOException, InterruptedException {
    return by.send(leader.clusterAddress(), "/_ping", TIMEOUT, HttpRequest.newBuilder())
        .orElseThrow()
        .status();
  }

  private CurrentManager leading() {
    return (other.current().thisNodeLeads() ? other : leader).current();
  }

  private Cluster swarm() {
    return await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> leading().read().cluster(), Optional::isPresent)
        .orElseThrow();
  }

  /** Triggers a renewal as the node's agent would, and returns the new trust mark. */
  private Optional<String> fetch(LoopbackNode node) throws IOException {
    Optional<String> trust = Optional.of(swarm().bookkeeping().trustMark());
    Files.write(
        AssignedRole.file(node.directory()),
        EngineJson.log().toJsonBytes(new AssignedRole(AssignedRole.FORMAT, Role.MANAGER, trust)));
    await()
        .atMost(TIMEOUT)
        .until(
            () -> node.dataDirectory().credentials().map(NodeCredentials::trustMark).equals(trust));
    await()
        .atMost(TIMEOUT)
        .until(() ->
            shown(node).equals(certificate(node.dataDirectory().credentials().orElseThrow())));
    return trust;
  }

  /** Advances the root rotation by one step: both managers renew and report their trust mark. */
  private void step() throws IOException {
    Cluster before = swarm();
    fetch(other);
    report(fetch(leader));
    await().atMost(TIMEOUT).until(() -> !swarm().equals(before));
  }

  private void report(Optional<String> trust) {
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          for (LoopbackNode node : List.of(leader, other)) {
            Hello hello =
                new Hello(
                    1, node.id(), "p", Optional.empty(), Optional.empty(), NodeDescription.EMPTY);
            leading().open(hello.withTrust(trust), "127.0.0.1", _ -> {});
          }
          return leading().stale().nodes().stream()
              .allMatch(node -> node.bookkeeping().trust().equals(trust));
        });
  }

  private NodeCredentials changedFrom(NodeCredentials before) {
    return await()
        .atMost(TIMEOUT)
        .until(() -> other.dataDirectory().credentials().orElseThrow(), now -> !now.equals(before));
  }

  /** Returns the certificate that the node's cluster port presents on a new connection. */
  private Certificate shown(LoopbackNode node) throws Exception {
    SSLContext client = (node == leader ? other : leader).clientTls();
    try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket()) {
      InetSocketAddress address = Addressing.socketAddress(node.clusterAddress());
      socket.connect(address, (int) TIMEOUT.toMillis());
      socket.setEnabledProtocols(new String[] {"TLSv1.3"});
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  private static Certificate certificate(NodeCredentials held) throws GeneralSecurityException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(
            new ByteArrayInputStream(held.certificate().getBytes(StandardCharsets.US_ASCII)));
  }
}
