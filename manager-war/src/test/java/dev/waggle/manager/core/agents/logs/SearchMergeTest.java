package dev.waggle.manager.core.agents.logs;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.logs.LineFilter.Found;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogSelection;
import dev.waggle.protocol.logs.SearchFrame;
import dev.waggle.protocol.logs.SearchFrame.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SearchMergeTest implements Calls, LogMerge.Output {
  private static final byte[] END = SearchFrame.of(Kind.END, "").encoded();
  private static final String GONE = "web 2 " + "g".repeat(25);

  private final Map<NodeId, Listener> listeners = new HashMap<>();
  private final Set<NodeId> open = new HashSet<>();

  private final List<String> written = new ArrayList<>();
  private final SearchMerge merge =
      new SearchMerge(
          new SearchMerge.Request(
              new LogSearch(
                  Optional.empty(),
                  List.of("web"),
                  List.of(),
                  new LogSearch.Lines(0, LogSearch.Lines.NO_END, "order", false, 0, 0),
                  LogSelection.ALL,
                  List.of()),
              ByteBuffer.allocate(1),
              Clusters.WALL_CLOCK),
          this,
          this,
          () -> {});
  private ClusterState state = swarm(node("n2"));
  private boolean room = true;

  private static ClusterState swarm(Clusters.Part second) {
    return clusterWith(service("web"), node("n1"), second, task("web", 1).named("b").on("n2"));
  }

  @Test
  void lines_come_by_time_with_the_name_of_the_node_that_was_called() {
    merge.pump(state, 0);
    says("n1", line(GONE, 1, "a"), line(GONE, 3, "c"), END);
    assertThat(merge.pump(state, 1)).isFalse();
    assertThat(written).isEmpty();
    says("n2", line(GONE, 2, "b"), SearchFrame.of(Kind.WARNING, "has\ndropped").encoded(), END);

    assertThat(merge.pump(state, 2)).isTrue();
    assertThat(texts()).containsExactly("a", "b", "c", "n2 has dropped");
    assertThat(written.get(1))
        .isEqualTo(
            "1970-01-01T00:00:00.000000002Z com.docker.swarm.node.id=%s,com.docker.swarm.service.name=web,com.docker.swarm.task.id=%s,dev.waggle.node=n2,dev.waggle.replica=2,dev.waggle.ended=true b\n",
            id("n2"), "g".repeat(25));
    assertThat(open).isEmpty();
  }

  @Test
  void a_node_that_is_down_costs_no_wait_and_one_warning() {
    state = swarm(node("n2").down());
    merge.pump(state, 0);
    says("n1", line(GONE, 1, "a"), END);
    assertThat(merge.pump(state, 1)).isTrue();
    assertThat(texts()).containsExactly("a", "n2 is Down, so its lines are missing");
  }

  @Test
  void nothing_found_while_a_node_is_down_is_not_blamed_on_the_retention() {
    state = swarm(node("n2").down());
    merge.pump(state, 0);
    says("n1", END);
    merge.pump(state, 1);
    assertThat(texts()).containsExactly("n2 is Down, so its lines are missing");
  }

  @Test
  void a_long_search_is_awaited_while_its_node_is_alive_and_a_slow_client_is_no_nodes_fault() {
    merge.pump(state, 0);
    says("n1", line(GONE, 1, "a"), END);
    for (long millis = 4_000; millis < 60_000; millis += 4_000) {
      says("n2", SearchFrame.of(Kind.ALIVE, "").encoded());
      assertThat(merge.pump(state, millis)).isFalse();
    }
    room = false;
    merge.pump(state, 100_000);
    room = true;
    assertThat(merge.pump(state, 199_000)).isFalse();
    says("n2", line(GONE, 2, "b"));
    assertThat(merge.pump(state, 200_000)).isFalse();
    assertThat(merge.pump(state, 205_000)).isTrue();
    assertThat(texts())
        .containsExactly("a", "b", "n2 does not answer, so its later lines are missing");
  }

  @Test
  void a_connection_that_ends_early_is_not_taken_for_the_end() {
    merge.pump(state, 0);
    says("n1", END);
    says("n2", line(GONE, 1, "a"));
    listeners.get(nodeId("n2")).onClosed();
    assertThat(merge.pump(state, 1)).isTrue();
    assertThat(texts())
        .containsExactly("a", "n2 closed the connection, so its later lines are missing");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"another's", "web,dev.waggle.node=n2 2 ggggggggggggggggggggggggg", "", "newline"})
  void a_node_cannot_supply_a_line_under_another_name(String trick) {
    merge.pump(state, 0);
    String label =
        Map.of("another's", "web 1 " + id("b"), "newline", GONE).getOrDefault(trick, trick);
    says("n1", line(label, 1, trick.equals("newline") ? "a\nweb.1@n2 | b" : "a"), END);
    says("n2", line(GONE, 2, "own"), END);
    merge.pump(state, 1);
    assertThat(texts())
        .hasSize(2)
        .startsWith("own")
        .last()
        .asString()
        .startsWith("n1 sent unreadable data");
  }

  @Test
  void nothing_found_in_a_range_beyond_the_retention_says_how_long_that_is() {
    merge.pump(state, 0);
    says("n1", END);
    says("n2", END);
    merge.pump(state, 1);
    assertThat(texts()).singleElement().asString().endsWith("kept for only 7 days");
  }

  private static byte[] line(String label, long nanos, String text) {
    return new SearchFrame(
            Kind.LINE, label, false, true, new Found(nanos, false, false, UTF_8.encode(text)))
        .encoded();
  }

  private static byte[] live(LogFrame.Kind kind, long nanos, String text, int rest) {
    return new LogFrame(kind, taskId("b"), nanos, rest, "", UTF_8.encode(text)).encoded();
  }

  /** Sends each frame in two parts. */
  private void says(String node, byte[]... frames) {
    Listener listener = Objects.requireNonNull(listeners.get(nodeId(node)));
    for (byte[] frame : frames) {
      listener.onData(Arrays.copyOf(frame, 3));
      listener.onData(Arrays.copyOfRange(frame, 3, frame.length));
    }
  }

  private List<String> texts() {
    return written.stream().map(line -> line.split(" ", 3)[2].strip()).toList();
  }

  @Override
  public Optional<Call> call(NodeId node, Listener listener) {
    listeners.put(node, listener);
    open.add(node);
    return Optional.of(
        new Call() {
          @Override
          public void send(byte[] bytes) {}

          @Override
          public void read() {}

          @Override
          public void close() {
            open.remove(node);
          }
        });
  }

  @Override
  public boolean isRedialing(NodeId node) {
    return false;
  }

  @Override
  public boolean isFull(NodeId node) {
    return false;
  }

  @Override
  public boolean hasRoom() {
    return room;
  }

  @Override
  public void write(ByteBuffer bytes) {
    assertThat(bytes.getInt(4)).isEqualTo(bytes.remaining() - 8);
    written.add(UTF_8.decode(bytes.position(8)).toString());
  }
}
