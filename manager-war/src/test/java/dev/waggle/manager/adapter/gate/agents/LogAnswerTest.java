package dev.waggle.manager.adapter.gate.agents;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.serviceId;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.manager.core.agents.logs.LogQuery;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogQuestion;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogSelection;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower's gate between a client, the leader and a fake agent. */
@Timeout(120)
class LogAnswerTest {
  private static final String LOGS = "/services/web/logs";
  private static final LogSelection SELECTION =
      new LogSelection(true, true, true, 0, LogSelection.ALL);
  private static final ClusterState STATE =
      clusterWith(service("web"), node("w"), task("web", 1).named("t").on("w"));

  private final TestCa ca = new TestCa();
  private TestNode leader;
  private TestNode follower;
  private InetSocketAddress leaderPort;
  private InetSocketAddress clusterPort;

  @BeforeEach
  void open() throws IOException {
    leader = manager("leader");
    leaderPort = leader.openCluster();
    follower = manager("follower").openLocal();
    follower.leaders.other(new LeaderView.Leader(leaderPort, "leader"));
    clusterPort = follower.openCluster();
    LogQuery order =
        new LogQuery(serviceId("web"), Optional.empty(), SELECTION, false, false, true, 1);
    leader.server.on(
        LOGS,
        asked -> {
          asked.getResponseHeaders().set(Headers.LOGS, EngineJson.log().toJson(order).strip());
          FakeServer.answer(asked, 200, "");
        });
  }

  private TestNode manager(String name) throws IOException {
    TestNode node = new TestNode(name, TestNode.LONG_TIMEOUTS);
    node.tls = Optional.of(ca.manager(name));
    node.gate.setStateSource(() -> Optional.of(STATE));
    return node;
  }

  @AfterEach
  void close() throws IOException {
    follower.close();
    leader.close();
  }

  @Test
  void logs_outlast_the_leader_and_the_call_ends_with_the_client() throws IOException {
    try (Wire agent = standby(clusterPort)) {
      try (Wire client = follower.connect()) {
        ask(client, agent);
        leader.gate.closeCluster();
        assertPassed(agent, client);
      }
      assertThat(agent.in.read()).isNegative();
    }
  }

  @Test
  void a_node_has_one_waiting_connection_and_may_say_nothing_on_it() throws IOException {
    try (Wire first = standby(clusterPort);
        Wire second = standby(clusterPort)) {
      assertThat(first.in.read()).isNegative();
      second.send("unasked");
      assertThat(second.in.read()).isNegative();
    }
  }

  @Test
  void only_a_node_of_the_swarm_may_offer_a_call() throws IOException {
    try (Wire removed = Wire.tls(clusterPort, ca.worker(id("gone")));
        Wire local = follower.connect()) {
      assertThat(removed.get(Paths.CALL).status()).isEqualTo(403);
      assertThat(local.get(Paths.CALL).status()).isEqualTo(403);
    }
  }

  @Test
  void an_offer_without_searches_is_refused_and_reported() throws IOException {
    List<NodeId> old = new CopyOnWriteArrayList<>();
    follower.oldOffers = old::add;
    try (Wire agent = Wire.tls(clusterPort, ca.worker(id("w")))) {
      assertThat(agent.get(Paths.CALL).status()).isEqualTo(409);
    }
    assertThat(old).containsExactly(new NodeId(id("w")));
  }

  @Test
  void a_search_goes_to_the_nodes_without_the_leader() throws IOException {
    leader.gate.closeCluster();
    try (Wire agent = Wire.tls(clusterPort, ca.worker(id("w")));
        Wire client = follower.connect()) {
      assertThat(agent.get(Paths.CALL + "?search=1").status()).isEqualTo(101);
      String query =
          "/shop/logs?service=shop_web&since=1.5&grep=a%26+b&ignoreCase=1&after=2&tail=7";
      assertThat(Answer.readHead(client.request("GET", Paths.STACKS + query).in).status())
          .isEqualTo(200);

      DataInputStream call = new DataInputStream(agent.in);
      assertThat(call.readByte()).isEqualTo(LogSearch.CALL_TYPE);
      LogSearch.Lines lines =
          new LogSearch.Lines(1_500_000_000, LogSearch.Lines.NO_END, "a& b", true, 0, 2);
      assertThat(EngineJson.log().fromJson(call.readNBytes(call.readInt()), LogSearch.class))
          .isEqualTo(
              new LogSearch(
                  Optional.of("shop"), List.of("shop_web"), List.of(), lines, 7, List.of()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"since=monday", "until=1&since=2", "after=1001", "tail=-1", "grep=a%0Ab"})
  void a_search_with_a_bad_value_is_refused(String query) throws IOException {
    try (Wire client = follower.connect()) {
      assertThat(client.get(Paths.V1 + "/services/web/logs?" + query).status()).isEqualTo(400);
    }
  }

  private Wire standby(InetSocketAddress at) throws IOException {
    Wire agent = Wire.tls(at, ca.worker(id("w")));
    assertThat(agent.get(Paths.CALL + "?search=1").status()).isEqualTo(101);
    return agent;
  }

  private static void ask(Wire client, Wire agent, String... headers) throws IOException {
    Answer head = Answer.readHead(client.request("GET", LOGS + "?stdout=1", headers).in);
    assertThat(head.status()).isEqualTo(200);
    assertThat(head.header(Headers.LOGS)).isEmpty();
    assertThat(agent.in.read()).isEqualTo(LogQuestion.CALL_TYPE);
    assertThat(agent.in.readNBytes(LogQuestion.BYTES))
        .isEqualTo(new LogQuestion(taskId("t"), SELECTION).encoded());
  }

  private static void assertPassed(Wire agent, Wire client) throws IOException {
    agent.out.write(
        new LogFrame(
                LogFrame.Kind.STDOUT, taskId("t"), 1, 0, "", StandardCharsets.UTF_8.encode("hi\n"))
            .encoded());
    agent.out.flush();
    assertThat(Answer.readChunk(client.in)).asString(StandardCharsets.UTF_8).isEqualTo("hi\n");
  }
}
