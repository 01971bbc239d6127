package dev.waggle.manager.adapter.gate.agents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch.Stream;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.Packing;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ManagerMessage.KeepAlive;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.NetworkFixtures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The stream of a session, from a real gate. */
@Timeout(60)
class AssignmentStreamsTest {
  private static final NodeId NODE = new NodeId("n1" + "0".repeat(23));
  private static final String PATH = "/waggle/v1/agent/session/s" + "0".repeat(24) + "/assignments";
  private static final String FOR_NODE =
      Headers.FORWARDED_FOR + ": node " + NODE + " worker cluster1";
  private static final Networks TABLE =
      new Networks(
          new Fence(new ClusterId("c".repeat(25)), 1, 1, 1),
          false,
          NetworkTable.EMPTY,
          IntStream.range(0, 10_000).mapToObj(number -> "member" + number).toList());

  private final TestCa ca = new TestCa();
  private final BlockingQueue<Stream> streams = new LinkedBlockingQueue<>();
  private TestNode node;
  private InetSocketAddress address;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode();
    node.tls = Optional.of(ca.manager("m".repeat(25)));
    address = node.openCluster();
    node.assignments =
        (from, _, stream, known) -> {
          known.accept(from.equals(NODE));
          streams.add(stream);
        };
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private Wire asking(String target) throws IOException {
    return Wire.tls(address, ca.worker(NODE.value())).request("GET", target);
  }

  /** Reads {@code count} events from a chunked HTTP response. */
  private static List<ManagerMessage> events(Wire wire, int count) throws IOException {
    assertThat(line(wire)).startsWith("HTTP/1.1 200");
    while (!line(wire).isEmpty()) {
      // a header
    }
    StringBuilder body = new StringBuilder();
    while (body.toString().split("\n\n", -1).length <= count) {
      byte[] chunk = wire.in.readNBytes(Integer.parseInt(line(wire), 16));
      body.append(new String(chunk, StandardCharsets.UTF_8));
      line(wire);
    }
    List<ManagerMessage> events = new ArrayList<>();
    body.toString()
        .lines()
        .filter(line -> line.startsWith("data: "))
        .forEach(
            line -> events.add(EngineJson.log().fromJson(line.substring(6), ManagerMessage.class)));
    return events;
  }

  private static String line(Wire wire) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = wire.in.read(); next != '\n' && next >= 0; next = wire.in.read()) {
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void messages_keep_their_order_and_a_table_without_tasks_is_packed() throws Exception {
    try (Wire wire = asking(PATH)) {
      Stream stream = streams.take();
      ManagerMessage managers = new ManagerMessage.ManagersChanged(List.of());
      List<ManagerMessage> all = List.of(new KeepAlive(1), TABLE, new KeepAlive(2), managers);
      all.forEach(stream::offer);

      List<ManagerMessage> packed = events(wire, 4);
      assertThat(packed.get(1)).isInstanceOf(ManagerMessage.Packed.class);
      packed.set(1, Packing.unpack(packed.get(1)));
      assertThat(packed).isEqualTo(all);

      stream.close();
      assertThat(line(wire)).isEqualTo("0");
      assertThat(stream.offer(new KeepAlive(3))).isFalse();
    }
  }

  @Test
  void a_table_of_tasks_is_compact() throws Exception {
    Networks table = new Networks(TABLE.fence(), true, NetworkFixtures.tableOfOneTask(), List.of());
    TableBase base = new TableBase(List.of(table.put().nodes().getFirst().id()), Map.of());
    try (Wire wire = asking(PATH + Packing.QUERY)) {
      streams.take().offer(table, base);

      assertThat(events(wire, 1)).containsExactly(Packing.compact(table, base).orElseThrow());
    }
  }

  @Test
  void a_reader_that_takes_nothing_is_refused_more_and_one_that_left_at_once() throws Exception {
    try (Wire stalled = asking(PATH)) {
      Stream stream = streams.take();
      int taken = 0;
      while (stream.offer(TABLE)) {
        taken++;
      }
      assertThat(taken).isBetween(AssignmentStream.MAX_WAITING, 2 * AssignmentStream.MAX_WAITING);
      assertThat(line(stalled)).startsWith("HTTP/1.1 200");
    }
    Wire leaving = asking(PATH);
    Stream stream = streams.take();
    leaving.close();
    await()
        .atMost(Duration.ofSeconds(50))
        .pollInterval(Duration.ofMillis(60))
        .until(() -> !stream.offer(new KeepAlive(1)));
  }

  @Test
  void a_stream_shows_life_while_the_leader_is_busy() throws IOException {
    try (Wire wire = asking(PATH)) {
      assertThat(events(wire, 0)).isEmpty();
      assertThat(List.of(line(wire), line(wire))).containsExactly("2", ":");
    }
  }

  @Test
  void a_follower_relays_the_stream_as_its_callers_and_ends_it_with_the_leader() throws Exception {
    try (TestNode follower = new TestNode()) {
      follower.tls = Optional.of(ca.manager("f".repeat(25)));
      follower.leaders.other(new LeaderView.Leader(address, "m".repeat(25)));
      InetSocketAddress clusterPort = follower.openCluster();
      String relay = Headers.RELAY + ": leader";
      try (Wire wire = Wire.tls(clusterPort, ca.worker(NODE.value()))) {
        wire.request("GET", PATH, relay);
        Stream stream = streams.take();
        stream.offer(TABLE);
        ManagerMessage packed = events(wire, 1).getFirst();
        assertThat(packed).isInstanceOf(ManagerMessage.Packed.class);
        assertThat(Packing.unpack(packed)).isEqualTo(TABLE);
        stream.close();
        assertThat(line(wire)).isEqualTo("0");
      }
      try (Wire other = Wire.tls(clusterPort, ca.worker("o".repeat(25)))) {
        assertThat(other.get(PATH, relay, FOR_NODE).status()).isEqualTo(404);
      }
    }
  }

  @Test
  void neither_a_removed_node_nor_a_former_manager_in_its_name_gets_the_stream()
      throws IOException {
    node.formerManagers.add("f".repeat(25));
    try (Wire former = Wire.tls(address, ca.manager("f".repeat(25)))) {
      assertThat(former.get(PATH, FOR_NODE).status()).isEqualTo(404);
    }
    streams.clear();
    node.remove(NODE.value());
    try (Wire removed = Wire.tls(address, ca.worker(NODE.value()))) {
      assertThat(removed.get(PATH).text()).startsWith("server one");
    }
    assertThat(streams).isEmpty();
  }

  @Test
  void there_is_no_stream_without_a_session() throws IOException {
    try (Wire wire = Wire.tls(address, ca.worker("o".repeat(25)))) {
      Answer answer = wire.get(PATH);
      assertThat(answer.status()).isEqualTo(404);
      assertThat(answer.text()).contains("the session is over");
    }
  }
}
