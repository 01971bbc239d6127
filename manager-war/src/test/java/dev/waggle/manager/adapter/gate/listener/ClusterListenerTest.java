package dev.waggle.manager.adapter.gate.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.Certificates.Listing;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests authentication and authorization on the cluster port. */
@Timeout(60)
class ClusterListenerTest {
  private final TestCa ca = new TestCa();
  private TestNode node;
  private InetSocketAddress address;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode("one", TestNode.LONG_TIMEOUTS);
    node.tls = Optional.of(ca.manager("node1"));
    address = node.openCluster();
    node.server.seen.clear();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private Wire as(SSLContext who) throws IOException {
    return Wire.tls(address, who);
  }

  @Test
  void without_a_certificate_only_the_ca_and_a_join_are_open() throws IOException {
    try (Wire wire = as(ca.anonymous())) {
      assertThat(wire.get("/waggle/v1/ca").text())
          .contains("server one")
          .containsIgnoringCase("X-Waggle-Caller: anonymous 127.0.0.1")
          .containsIgnoringCase("X-Waggle-Peer: 127.0.0.1");
      assertThat(wire.post("/waggle/v1/join", "{}").status()).isEqualTo(200);
      for (String target :
          List.of(
              "/services",
              "/_ping",
              "/info",
              "/waggle/v1/settings",
              "/waggle/v1/agent/session",
              "/waggle/v1/raft/x",
              "/waggle/v1/join/../raft/x",
              "/waggle/v1/ca/x",
              "/swarm",
              "/metrics",
              "/containers/json",
              "/v1.41/containers/json",
              "/")) {
        assertThat(wire.get(target).status()).as(target).isIn(400, 403);
      }
      Answer refused = wire.get("/waggle/v1/join");
      assertThat(refused.status()).isEqualTo(403);
      assertThat(refused.text())
          .isEqualTo("{\"message\":\"this needs a client certificate of the swarm\"}\n");
    }
    assertThat(node.server.seen).containsExactly("GET /waggle/v1/ca", "POST /waggle/v1/join");
    assertThat(node.engine.seen).isEmpty();
  }

  @Test
  void a_workers_certificate_opens_its_session_and_renewal_and_nothing_of_the_swarm()
      throws IOException {
    try (Wire wire = as(ca.worker("node7"))) {
      assertThat(wire.get("/waggle/v1/agent/assignments").text())
          .containsIgnoringCase("X-Waggle-Caller: node node7 worker cluster1");
      assertThat(wire.post("/waggle/v1/renew", "csr").status()).isEqualTo(200);
      for (String target :
          List.of(
              "/services",
              "/v1.41/nodes",
              "/secrets",
              "/swarm/unlockkey",
              "/waggle/v1/raft/x",
              "/waggle/v1/local/x",
              "/waggle/v1/settings",
              "/containers/json",
              "/networks")) {
        assertThat(wire.get(target).status()).as(target).isEqualTo(403);
      }
      assertThat(wire.get("/v1.41/nodes").text())
          .as("what a client of a manager reads that is none any more and does not know yet")
          .contains("{\"message\":\"This node is not a swarm manager. Worker nodes can't");
    }
    assertThat(node.engine.seen).isEmpty();
  }

  @Test
  void a_managers_certificate_opens_the_swarm_and_neither_the_engine_nor_what_is_the_nodes_own()
      throws IOException {
    try (Wire wire = as(ca.manager("node2"))) {
      assertThat(wire.get("/services").text())
          .containsIgnoringCase("X-Waggle-Caller: node node2 manager cluster1");
      assertThat(wire.get("/waggle/v1/raft/members").status()).isEqualTo(200);
      assertThat(wire.get("/info").status()).isEqualTo(200);
      for (String target :
          List.of(
              "/containers/json",
              "/v1.41/images/json",
              "/events",
              "/waggle/v1/local/x",
              "/metrics")) {
        assertThat(wire.get(target).status()).as(target).isEqualTo(403);
      }
      for (String target : List.of("/swarm/leave?force=1", "/swarm/init", "/v1.41/swarm/join")) {
        assertThat(wire.get(target).status()).as(target).isEqualTo(403);
      }
    }
    assertThat(node.engine.seen).isEmpty();
  }

  @Test
  void a_former_managers_certificate_opens_what_a_workers_does_also_on_a_connection_that_stands()
      throws IOException {
    try (Wire wire = as(ca.manager("node2"));
        Wire other = as(ca.manager("node3"))) {
      assertThat(wire.get("/services").status()).isEqualTo(200);
      node.formerManagers.add("node2");

      for (String target :
          List.of(
              "/services",
              "/v1.41/nodes",
              "/swarm/unlockkey",
              "/info",
              "/waggle/v1/raft/probe",
              "/waggle/v1/history")) {
        assertThat(wire.get(target).status()).as(target).isEqualTo(403);
      }
      assertThat(wire.post("/waggle/v1/seat/take", "").status()).isEqualTo(403);
      assertThat(wire.post("/waggle/v1/renew", "csr").text())
          .containsIgnoringCase("X-Waggle-Caller: node node2 worker cluster1");
      assertThat(wire.get("/waggle/v1/agent/session").status()).isEqualTo(200);
      assertThat(wire.get("/waggle/v1/raft/epoch").status()).isEqualTo(200);
      assertThat(other.get("/services").status()).isEqualTo(200);
    }
  }

  @Test
  void a_key_that_is_not_listed_opens_nothing_also_on_a_connection_that_stands()
      throws IOException {
    SSLContext who = ca.manager("node2");
    try (Wire wire = as(who)) {
      assertThat(wire.get("/swarm/unlockkey").status()).isEqualTo(200);
      node.unlisted.put("node2", Listing.OTHER_KEY);
      assertThat(wire.get("/swarm/unlockkey").status()).isEqualTo(403);
    }
    assertThat(post(who, "/waggle/v1/renew").status()).isEqualTo(503);
    assertThat(post(who, "/waggle/v1/agent/session").status()).isEqualTo(503);
    try (Wire wire = as(who)) {
      assertThat(wire.get(Paths.EPOCH).status()).isEqualTo(200);
    }
    node.unlisted.clear();
    assertThat(post(who, "/waggle/v1/renew").status()).as("it has caught up").isEqualTo(200);
  }

  @Test
  void a_manager_without_a_leader_refuses_an_unlisted_key_but_tells_no_node_to_leave()
      throws IOException {
    SSLContext who = ca.worker("node7");
    node.unlisted.put("node7", Listing.OTHER_KEY);
    assertThat(post(who, "/waggle/v1/agent/session").text()).contains("swarm leave");

    node.leaders.nobody();
    assertThat(post(who, "/waggle/v1/agent/session").status()).isEqualTo(503);
    assertThat(post(who, "/waggle/v1/agent/session").text())
        .contains("The swarm does not have a leader")
        .doesNotContain("does not list", "swarm leave");
  }

  @Test
  void the_leader_checks_the_key_of_a_forwarded_request_and_no_node_chooses_it()
      throws IOException {
    String own =
        post(ca.worker("node7"), "/waggle/v1/renew", "X-Waggle-Certificate: chosen")
            .text()
            .replaceAll("(?si).*X-Waggle-Certificate: (\\S+).*", "X-Waggle-Certificate: $1");
    String[] forwarded = {"X-Waggle-Forwarded-For: node node7 worker cluster1", own};
    assertThat(post(ca.manager("node2"), "/waggle/v1/renew", forwarded).status()).isEqualTo(200);

    node.unlisted.put("node7", Listing.OTHER_KEY);
    assertThat(post(ca.manager("node2"), "/waggle/v1/renew", forwarded).status()).isEqualTo(503);
  }

  @Test
  void a_removed_node_loses_its_connections_and_asks_for_a_session_as_an_unauthenticated_client()
      throws IOException {
    SSLContext who = ca.worker("node7");
    try (Wire idle = as(who)) {
      assertThat(idle.post("/waggle/v1/agent/x", "x".repeat(70_000)).status()).isEqualTo(200);
      node.remove("node7");
      try (Wire wire = as(who)) {
        assertThat(wire.post("/waggle/v1/agent/x", "x".repeat(70_000)).status()).isEqualTo(413);
      }
      assertThat(post(who, "/waggle/v1/agent/session").status()).isEqualTo(200);
      assertThat(idle.in.read()).isEqualTo(-1);
    }
  }

  @Test
  void a_workers_bodies_count_as_they_arrive_and_take_no_room_from_others() throws IOException {
    GateLimits limits =
        new GateLimits(
            20,
            20,
            20,
            20,
            Duration.ofSeconds(20),
            1 << 20,
            Duration.ofSeconds(20),
            100_000,
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(60));
    String body = "x".repeat(40_000);
    SSLContext who = ca.worker("node7");
    try (TestNode small = new TestNode("two", limits)) {
      small.tls = node.tls;
      InetSocketAddress there = small.openCluster();
      try (Wire slow = Wire.tls(there, who);
          Wire same = Wire.tls(there, who);
          Wire other = Wire.tls(there, ca.worker("node8"));
          Wire manager = Wire.tls(there, ca.manager("node2"))) {
        slow.request(
            "POST", "/waggle/v1/agent/x", "Content-Length: 100000", "Expect: 100-continue");
        assertThat(Answer.readHead(slow.in).status()).isEqualTo(100);
        assertThat(same.post("/waggle/v1/agent/x", body).status()).isEqualTo(200);

        slow.send("x".repeat(10_001));
        Awaitility.await().until(() -> same.post("/waggle/v1/agent/x", body).status() == 503);
        assertThat(other.post("/waggle/v1/agent/x", body).status()).isEqualTo(200);
        assertThat(manager.post("/configs/create", "x".repeat(100_000)).status()).isEqualTo(200);
      }
    }
  }

  @Test
  void a_former_manager_is_not_believed_who_asked_it() throws IOException {
    node.formerManagers.add("node2");
    try (Wire wire = as(ca.manager("node2"))) {
      assertThat(
              wire.post("/waggle/v1/renew", "csr", "X-Waggle-Forwarded-For: node node9 manager c")
                  .text())
          .doesNotContainIgnoringCase("X-Waggle-Forwarded-For: node node9");
    }
  }

  /** A demoted manager may still forward renewals, which must not return its own certificate. */
  @Test
  void what_a_former_manager_hands_on_is_not_taken_for_its_own_but_to_be_asked_elsewhere()
      throws IOException {
    String[] handedOn = {"X-Waggle-Forwarded-For: node node9 worker cluster1", "X-Waggle-Hops: 1"};
    SSLContext former = ca.manager("node2");
    assertThat(post(former, "/waggle/v1/renew", handedOn).status()).isEqualTo(200);
    node.formerManagers.add("node2");
    node.server.seen.clear();

    for (String path : List.of("/waggle/v1/renew", "/waggle/v1/agent/session", "/services/x")) {
      Answer answer = post(former, path, handedOn);
      assertThat(answer.status()).as(path).isEqualTo(503);
      assertThat(answer.header("X-Waggle-Undecided")).as(path).isNotEmpty();
    }
    assertThat(node.server.seen).isEmpty();
    assertThat(post(former, "/waggle/v1/renew").status()).as("its own").isEqualTo(200);
  }

  private Answer post(SSLContext who, String path, String... headers) throws IOException {
    try (Wire wire = as(who)) {
      return wire.post(path, "csr", headers);
    }
  }

  @Test
  void a_manager_is_believed_who_asked_it_and_a_worker_is_not() throws IOException {
    String[] said = {
      "X-Waggle-Forwarded-For: uid 0 @ node2",
      "X-Waggle-Request: r1",
      "X-Waggle-Caller: local uid=0 pid=1"
    };
    String[] handedOn = {said[0], said[1], said[2], "X-Waggle-Hops: 1"};
    try (Wire manager = as(ca.manager("node2"));
        Wire worker = as(ca.worker("node7"))) {
      assertThat(manager.get("/services", handedOn).text())
          .containsIgnoringCase("X-Waggle-Forwarded-For: uid 0 @ node2")
          .containsIgnoringCase("X-Waggle-Hops: 1")
          .containsIgnoringCase("X-Waggle-Request: r1")
          .containsIgnoringCase("X-Waggle-Caller: node node2 manager cluster1")
          .doesNotContain("uid=0 pid=1");
      assertThat(worker.get("/waggle/v1/agent/x", said).text())
          .doesNotContainIgnoringCase("forwarded", "request: r1")
          .doesNotContain("uid=0 pid=1");
      assertThat(worker.get("/waggle/v1/agent/x", handedOn).status()).isEqualTo(503);
    }
  }

  @Test
  void a_certificate_that_has_ended_opens_the_way_to_the_next_one_only() throws IOException {
    node.worth = Certificates.CertificateStatus.RENEWABLE;
    for (SSLContext who : List.of(ca.manager("node2"), ca.worker("node7"))) {
      try (Wire wire = as(who)) {
        assertThat(wire.post("/waggle/v1/renew", "csr").text())
            .containsPattern("(?i)X-Waggle-Caller: node node[27] worker cluster1");
        assertThat(wire.get("/waggle/v1/raft/epoch").status()).isEqualTo(200);
        for (String target :
            List.of("/services", "/info", "/waggle/v1/agent/session", "/waggle/v1/raft/probe")) {
          assertThat(wire.get(target).status()).as(target).isEqualTo(503);
        }
        assertThat(wire.post("/waggle/v1/seat/take", "").status()).isEqualTo(503);
      }
    }
  }

  @Test
  void one_whose_key_is_replaced_while_it_is_connected_gets_nothing_more() throws IOException {
    node.worth = Certificates.CertificateStatus.RENEWABLE;
    try (Wire wire = as(ca.worker("node7"))) {
      assertThat(wire.post("/waggle/v1/renew", "csr").status()).isEqualTo(200);
      node.worth = Certificates.CertificateStatus.NOT_RENEWABLE;
      assertThat(wire.post("/waggle/v1/renew", "csr").status()).isEqualTo(503);
    }
  }

  @Test
  void one_that_ended_and_is_not_known_only_hears_that_the_swarm_goes_on_without_it()
      throws IOException {
    node.worth = Certificates.CertificateStatus.NOT_RENEWABLE;
    assertThat(post(ca.manager("node2"), "/waggle/v1/renew").status()).isEqualTo(503);
    try (Wire wire = as(ca.manager("node2"))) {
      assertThat(wire.get("/services").status()).isEqualTo(503);
      assertThat(wire.get("/waggle/v1/raft/epoch").text())
          .containsIgnoringCase("X-Waggle-Caller: node node2 worker cluster1");
    }
  }

  @Test
  void a_certificate_that_names_no_role_of_a_node_is_worth_none() throws IOException {
    for (String subject :
        List.of(
            "CN=node1,OU=swarm-ca,O=cluster1",
            "CN=node1,O=cluster1",
            "OU=swarm-manager,O=cluster1",
            "CN=a b,OU=swarm-manager,O=cluster1",
            "CN=x+OU=swarm-manager,O=c\\, d")) {
      try (Wire wire = as(ca.context(subject))) {
        assertThat(wire.get("/services").status()).as(subject).isEqualTo(403);
      }
    }
  }

  @Test
  void a_certificate_of_another_swarm_is_refused_in_the_handshake() {
    TestCa other = new TestCa();
    assertThatThrownBy(
            () -> {
              // The client trusts our CA, but another CA signed its certificate.
              try (Wire wire = Wire.tls(address, mixed(other))) {
                wire.get("/services");
              }
            })
        .isInstanceOf(IOException.class);
    assertThat(node.server.seen).isEmpty();
  }

  private SSLContext mixed(TestCa other) {
    return other.managerTrusting(ca, "node2");
  }

  @Test
  void tls_before_1_3_and_plain_text_are_refused() throws IOException {
    assertThatThrownBy(() -> Wire.tls(address, ca.manager("node2"), "TLSv1.2").close())
        .isInstanceOf(IOException.class);
    try (Wire wire = Wire.tcp(address)) {
      wire.request("GET", "/_ping");
      assertThat(wire.in.readAllBytes())
          .asString(StandardCharsets.ISO_8859_1)
          .doesNotContain("HTTP");
    }
  }

  @Test
  void a_new_certificate_counts_for_new_connections_and_disturbs_no_open_one() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    node.server.on(
        "/waggle/v1/agent/stream",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().flush();
          try {
            for (String event = events.take(); !event.isEmpty(); event = events.take()) {
              exchange.getResponseBody().write(event.getBytes(StandardCharsets.UTF_8));
              exchange.getResponseBody().flush();
            }
          } catch (InterruptedException e) {
            throw new IOException(e);
          }
          exchange.close();
        });
    TestCa next = new TestCa();
    try (Wire stream = as(ca.worker("node7"))) {
      stream.request("GET", "/waggle/v1/agent/stream");
      assertThat(Answer.readHead(stream.in).status()).isEqualTo(200);
      node.tls = Optional.of(next.manager("node1"));
      try (Wire wire = as(next.manager("node2"))) {
        assertThat(wire.get("/services").status()).isEqualTo(200);
      }
      assertThatThrownBy(() -> as(ca.manager("node2")).close()).isInstanceOf(IOException.class);
      events.add("still here");
      assertThat(Answer.readChunk(stream.in)).asString().isEqualTo("still here");
      events.add("");
    }
  }

  @Test
  void the_port_opens_and_closes_twenty_times_and_ends_its_connections() throws IOException {
    int port = address.getPort();
    InetSocketAddress again = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    for (int i = 0; i < 20; i++) {
      try (Wire wire = as(ca.manager("node2"))) {
        assertThat(wire.get("/services").status()).isEqualTo(200);
        node.gate.closeCluster();
        assertThat(wire.in.read()).isEqualTo(-1);
      }
      assertThat(node.gate.clusterAddress()).isEmpty();
      assertThatThrownBy(() -> Wire.tcp(again).close()).isInstanceOf(IOException.class);
      assertThat(TestNode.await(node.gate.openCluster(again)).getPort()).isEqualTo(port);
    }
  }

  @Test
  void a_port_that_is_taken_is_one_clear_line() throws IOException {
    node.gate.closeCluster();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress there =
          new InetSocketAddress(InetAddress.getLoopbackAddress(), taken.getLocalPort());
      assertThatThrownBy(() -> node.gate.openCluster(there))
          .isInstanceOf(GateException.class)
          .hasMessageStartingWith("port " + taken.getLocalPort() + " is already in use: ")
          .hasMessageContaining("--listen")
          .message()
          .hasLineCount(1);
    }
    assertThat(node.openCluster()).isNotNull();
  }

  @Test
  void an_address_that_this_machine_does_not_have_is_one_clear_line() {
    node.gate.closeCluster();
    assertThatThrownBy(() -> node.gate.openCluster(new InetSocketAddress("192.0.2.1", 0)))
        .isInstanceOf(GateException.class)
        .hasMessageStartingWith("cannot listen on 192.0.2.1: this machine has no such address");
  }

  @Test
  void one_address_gets_so_many_connections_without_a_certificate_and_the_local_socket_stays_open()
      throws IOException {
    node.openLocal();
    List<SocketChannel> silent = new ArrayList<>();
    try (Wire member = as(ca.manager("node2"));
        Selector closed = Selector.open()) {
      assertThat(member.get("/services").status()).isEqualTo(200);
      for (int i = 0; i <= TestNode.LONG_TIMEOUTS.unauthenticatedPerAddress(); i++) {
        silent.add(SocketChannel.open(address));
        silent.get(i).configureBlocking(false).register(closed, SelectionKey.OP_READ);
      }
      // Event loops count connections in any order. The limit is reached once one is refused.
      assertThat(closed.select(60_000)).isOne();
      assertThatThrownBy(() -> as(ca.manager("node2")).close()).isInstanceOf(IOException.class);
      assertThat(member.get("/services").status()).isEqualTo(200);
      try (Wire local = node.connect()) {
        assertThat(local.get("/services").status()).isEqualTo(200);
      }
    } finally {
      for (SocketChannel channel : silent) {
        channel.close();
      }
    }
    Eventually.holds(() -> {
      try (Wire wire = as(ca.manager("node2"))) {
        return wire.get("/services").status() == 200;
      } catch (IOException _) {
        return false;
      }
    });
  }

  @Test
  void a_node_has_so_many_connections_and_a_manager_as_many_as_it_hands_on() throws IOException {
    GateLimits limits =
        new GateLimits(
            4,
            2,
            20,
            20,
            Duration.ofSeconds(20),
            1 << 20,
            Duration.ofSeconds(20),
            1 << 20,
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(60));
    List<Wire> wires = new ArrayList<>();
    try (TestNode small = new TestNode("two", limits)) {
      small.tls = Optional.of(ca.manager("node1"));
      small.formerManagers.add("node3");
      InetSocketAddress there = small.openCluster();
      for (int i = 0; i < 10; i++) {
        Wire manager = Wire.tls(there, ca.manager("node2"));
        wires.add(manager);
        assertThat(manager.get("/services").status()).isEqualTo(200);
      }
      for (SSLContext counted : List.of(ca.worker("node7"), ca.manager("node3"))) {
        for (int i = 0; i < 2; i++) {
          Wire wire = Wire.tls(there, counted);
          wires.add(wire);
          assertThat(wire.get("/waggle/v1/agent/x").status()).isEqualTo(200);
        }
        try (Wire tooMany = Wire.tls(there, counted)) {
          assertThat(tooMany.in.read()).isEqualTo(-1);
        }
      }
    } finally {
      for (Wire wire : wires) {
        wire.close();
      }
    }
  }

  @Test
  void a_handshake_that_does_not_end_is_cut_off() throws IOException {
    try (TestNode brief = new TestNode("two", TestNode.SHORT)) {
      brief.tls = Optional.of(ca.manager("node1"));
      try (Wire wire = Wire.tcp(brief.openCluster())) {
        assertThat(wire.in.read()).isEqualTo(-1);
      }
    }
  }

  @Test
  void a_connection_without_a_certificate_does_not_last() throws IOException {
    GateLimits limits =
        new GateLimits(
            10,
            10,
            10,
            10,
            Duration.ofSeconds(10),
            1 << 20,
            Duration.ofSeconds(10),
            1 << 20,
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(300));
    try (TestNode brief = new TestNode("two", limits)) {
      brief.tls = Optional.of(ca.manager("node1"));
      InetSocketAddress there = brief.openCluster();
      try (Wire unauthenticated = Wire.tls(there, ca.anonymous());
          Wire member = Wire.tls(there, ca.worker("node7"))) {
        assertThat(unauthenticated.in.read()).isEqualTo(-1);
        assertThat(member.get("/waggle/v1/agent/x").status()).isEqualTo(200);
      }
    }
  }

  @Test
  void a_port_on_all_addresses_sees_who_comes_by_the_plain_address() throws IOException {
    node.gate.closeCluster();
    InetSocketAddress all =
        TestNode.await(node.gate.openCluster(new InetSocketAddress("0.0.0.0", 0)));
    try (Wire wire = Wire.tls(all, ca.anonymous())) {
      assertThat(wire.get("/waggle/v1/ca").text())
          .containsIgnoringCase("X-Waggle-Peer: 127.0.0.1\n")
          .containsIgnoringCase("X-Waggle-Caller: anonymous 127.0.0.1\n");
    }
  }

  @Test
  void joins_that_announce_much_and_send_nothing_cost_a_heartbeat_nothing() throws IOException {
    GateLimits limits =
        new GateLimits(
            4,
            4,
            20,
            20,
            Duration.ofSeconds(20),
            1 << 20,
            Duration.ofSeconds(20),
            100_000,
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(60));
    List<Wire> unauthenticatedWires = new ArrayList<>();
    try (TestNode small = new TestNode("two", limits)) {
      small.tls = Optional.of(ca.manager("node1"));
      InetSocketAddress there = small.openCluster();
      for (int i = 0; i < 10; i++) {
        Wire unauthenticated = Wire.tls(there, ca.anonymous());
        unauthenticatedWires.add(unauthenticated);
        unauthenticated.request(
            "POST", "/waggle/v1/join", "Content-Length: 60000", "Expect: 100-continue");
        assertThat(Answer.readHead(unauthenticated.in).status()).isEqualTo(100);
      }
      try (Wire member = Wire.tls(there, ca.worker("node7"))) {
        assertThat(member.post("/waggle/v1/agent/x", "x".repeat(50_000)).status()).isEqualTo(200);
      }
    } finally {
      for (Wire unauthenticated : unauthenticatedWires) {
        unauthenticated.close();
      }
    }
  }

  @Test
  void what_unauthenticated_clients_send_has_a_budget_of_its_own() throws IOException {
    List<Wire> unauthenticatedWires = new ArrayList<>();
    try (Wire member = as(ca.worker("node7"))) {
      int status = 200;
      for (int i = 0;
          i < TestNode.LONG_TIMEOUTS.unauthenticatedPerAddress() && status == 200;
          i++) {
        Wire unauthenticated = as(ca.anonymous());
        unauthenticatedWires.add(unauthenticated);
        unauthenticated.request("POST", "/waggle/v1/join", "Content-Length: 65000");
        unauthenticated.out.write(new byte[64_999]);
        unauthenticated.out.flush();
        try (Wire next = as(ca.anonymous())) {
          status = next.post("/waggle/v1/join", "x".repeat(65_000)).status();
        }
      }
      assertThat(status).isEqualTo(503);
      assertThat(member.post("/waggle/v1/agent/x", "x".repeat(65_000)).status()).isEqualTo(200);
    } finally {
      for (Wire unauthenticated : unauthenticatedWires) {
        unauthenticated.close();
      }
    }
  }

  @Test
  void an_unauthenticated_clients_request_line_is_short_and_a_managers_names_two_hundred_services()
      throws IOException {
    String target = "/services?filters=" + "x".repeat(12_000);
    try (Wire unauthenticated = as(ca.anonymous());
        Wire manager = as(ca.manager("node2"))) {
      assertThat(unauthenticated.get(target).status()).isEqualTo(414);
      assertThat(manager.get(target).text()).contains("GET " + target);
    }
  }

  @Test
  void an_unauthenticated_clients_body_is_small() throws IOException {
    try (Wire wire = as(ca.anonymous())) {
      wire.request("POST", "/waggle/v1/join", "Content-Length: 100000");
      assertThat(wire.answer().status()).isEqualTo(413);
    }
  }
}
