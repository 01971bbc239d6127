package dev.waggle.manager.core.agents.logs;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.serviceId;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogFrame.Kind;
import dev.waggle.protocol.logs.LogQuestion;
import dev.waggle.protocol.logs.LogSelection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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

class LogMergeTest implements Calls, LogMerge.Output {
  private static final LogSelection ONCE = new LogSelection(true, true, false, 0, 5);
  private static final LogSelection FOLLOW = new LogSelection(true, true, true, 0, 5);
  private static final String FULL = "x".repeat(LogFrame.TEXT_BYTES);

  private final Map<NodeId, Played> called = new HashMap<>();
  private final Set<NodeId> absent = new HashSet<>();
  private final ByteBuffer written = ByteBuffer.allocate(1 << 17);
  private ClusterState state = swarm(1, node("n2"));
  private LogMerge merge = merge(ONCE, false, false);
  private boolean room = true;

  @Test
  void lines_of_all_nodes_are_frames_and_the_last_end_completes_the_answer() {
    turn(0);
    says("n1", line("a", "one\n", 0), LogFrame.end(taskId("a"), ""));
    assertThat(turn(1)).isFalse();
    says("n2", logFrame(Kind.STDERR, "b", "\0\377\n", 0), LogFrame.end(taskId("b"), "no\nengine"));
    assertThat(turn(2)).isTrue();
    assertThat(frames())
        .containsExactly("1 one\n", "2 \0\377\n", "2 warning: incomplete logs: no engine\n");
    assertThat(called.values()).allMatch(call -> call.hungUp);
  }

  @Test
  void lines_come_by_time_and_a_silent_node_holds_them_up_only_until_its_timeout() {
    state =
        swarm(
            1,
            node("n2"),
            node("n3"),
            task("web", 3).named("c").on("n3"),
            task("web", 4).named("d").on("n1"));
    turn(0);
    says(
        "n1", at(2, "a"), at(5, "d"), LogFrame.end(taskId("a"), ""), LogFrame.end(taskId("d"), ""));
    says("n2", at(1, "b"), at(3, "b"));
    turn(1);
    assertThat(written.position()).isZero();
    assertThat(to("n2").reading).as("no more than its next line is read").isFalse();
    assertThat(turn(NodeLogs.READ_TIMEOUT_MILLIS)).isFalse();
    says("n2", at(4, "b"), LogFrame.end(taskId("b"), ""));
    assertThat(turn(60_000)).isTrue();

    assertThat(frames())
        .containsExactly(
            "1 1",
            "1 2",
            "1 3",
            "1 4",
            "1 5",
            "2 warning: incomplete logs: node n3 does not answer\n");
    assertThat(to("n1").asked)
        .extracting(LogQuestion::order)
        .containsExactly(LogQuestion.Order.SORTED, LogQuestion.Order.SORTED_LAST);
  }

  @Test
  void a_client_that_leaves_frees_the_call_of_a_node_whose_line_waits() {
    turn(0);
    says("n1", at(1, "a"));
    turn(1);
    merge.close();
    assertThat(called.values()).allMatch(call -> call.hungUp);
  }

  @Test
  void a_terminal_has_no_frames_and_only_the_manager_says_whose_a_line_is() {
    merge = merge(FOLLOW, true, true);
    turn(0);
    String details = "z=a+b,com.docker.swarm.task.id=x,co%6D.docker.swarm.task.id=x,a b=c,A=1";
    says("n1", new LogFrame(Kind.STDOUT, taskId("a"), 70, 0, details, ISO_8859_1.encode("hi\r\n")));
    turn(1);
    assertThat(ISO_8859_1.decode(written.flip()).toString())
        .isEqualTo(
            "1970-01-01T00:00:00.000000070Z A=1,com.docker.swarm.node.id=%s,"
                + "com.docker.swarm.service.id=%s,com.docker.swarm.task.id=%s,z=a+b hi\r\n",
            nodeId("n1"), serviceId("web"), taskId("a"));
  }

  @Test
  void a_node_that_is_down_and_a_task_without_node_cost_a_warning_and_no_time() {
    state = swarm(1, node("n2").down(), task("web", 3).observed(TaskState.PENDING));
    turn(0);
    says("n1", LogFrame.end(taskId("a"), ""));
    assertThat(turn(0)).isTrue();
    assertThat(frames())
        .containsExactly(
            "2 warning: this task has no node yet: docker service ps says why\n",
            "2 warning: incomplete logs: node n2 is down\n");
  }

  @Test
  void nothing_is_read_for_a_client_that_takes_nothing_and_no_node_is_blamed() {
    merge = merge(FOLLOW, false, false);
    turn(0);
    room = false;
    says("n1", line("a", "one\n", 0));
    turn(60_000);
    assertThat(to("n1").reading).isFalse();
    room = true;
    turn(60_001);
    assertThat(to("n1").reading).isTrue();
    assertThat(frames()).containsExactly("1 one\n");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void no_line_comes_into_a_long_one(boolean follow) {
    merge = merge(follow ? FOLLOW : ONCE, false, false);
    turn(0);
    says("n1", line("a", FULL, 2));
    says("n2", at(8, "b"));
    turn(1);
    says("n1", logFrame(Kind.MORE, "a", "y\n", 0), LogFrame.end(taskId("a"), ""));
    turn(2);
    turn(3);
    assertThat(frames()).containsExactly("1 " + FULL + "y\n", "1 8");
  }

  @Test
  void the_client_reads_on_when_a_node_falls_silent_within_a_line() {
    turn(0);
    says("n1", line("a", FULL, 3));
    says("n2", at(8, "b"), LogFrame.end(taskId("b"), ""));
    turn(1);
    turn(1 + NodeLogs.READ_TIMEOUT_MILLIS);
    assertThat(frames())
        .containsExactly(
            "1 " + FULL + "  \n", "1 8", "2 warning: incomplete logs: node n1 does not answer\n");
  }

  @Test
  void a_node_cannot_speak_for_the_task_of_another() {
    turn(0);
    says("n1", line("b", "forged\n", 0));
    says("n2", LogFrame.end(taskId("b"), ""));
    turn(1);
    assertThat(frames()).singleElement().asString().contains("node n1 sent unreadable data");
    assertThat(to("n1").hungUp).isTrue();
  }

  @Test
  void a_node_that_comes_back_goes_on_behind_its_last_line_after_one_warning() {
    merge = merge(FOLLOW, false, false);
    turn(0);
    says("n2", LogFrame.end(taskId("b"), ""));
    says("n1", line("a", "one\n", 0));
    to("n1").hearer.onClosed();
    absent.add(nodeId("n1"));
    turn(1);
    turn(10_000);
    absent.clear();
    turn(20_000);
    assertThat(frames())
        .containsExactly("1 one\n", "2 warning: incomplete logs: node n1 closed the connection\n");
    assertThat(to("n1").asked).containsExactly(new LogQuestion(taskId("a"), FOLLOW.allSince(8)));
  }

  @Test
  void a_task_that_could_not_be_read_is_followed_again_after_one_warning() {
    merge = merge(FOLLOW, false, false);
    turn(0);
    says("n2", LogFrame.end(taskId("b"), ""));
    says("n1", line("a", "one\n", 0), LogFrame.end(taskId("a"), "no engine"));
    turn(1);
    assertThat(to("n1").asked).hasSize(1);
    turn(2_000);
    says("n1", LogFrame.end(taskId("a"), "no engine"));
    turn(2_001);
    turn(5_000);
    says("n1", line("a", "two\n", 0));
    turn(5_001);

    LogQuestion again = new LogQuestion(taskId("a"), FOLLOW.allSince(8));
    assertThat(to("n1").asked).containsExactly(new LogQuestion(taskId("a"), FOLLOW), again, again);
    assertThat(frames())
        .containsExactly("1 one\n", "2 warning: incomplete logs: no engine\n", "1 two\n");
  }

  @Test
  void a_task_that_cannot_be_read_does_not_keep_the_follower_of_a_removed_service() {
    merge = merge(FOLLOW, false, false);
    turn(0);
    says("n2", LogFrame.end(taskId("b"), ""));
    says("n1", LogFrame.end(taskId("a"), "no reading"));
    assertThat(turn(1)).isFalse();
    state =
        ClusterState.of(
            new Snapshot(2, 1, 0, List.of(), clusterWith(node("n1")).objects().toList()));
    assertThat(turn(2)).isTrue();
  }

  @Test
  void a_task_that_starts_later_is_followed_from_its_first_line_until_the_client_leaves() {
    merge = merge(FOLLOW, false, false);
    turn(0);
    state = swarm(2, node("n2"), task("web", 3).named("c").on("n1"));
    turn(1);
    assertThat(to("n1").asked)
        .containsExactly(
            new LogQuestion(taskId("a"), FOLLOW), new LogQuestion(taskId("c"), FOLLOW.allSince(0)));
    merge.close();
    assertThat(called.values()).allMatch(call -> call.hungUp);
  }

  @Test
  void who_wants_only_new_lines_loses_none_while_others_are_called_first() {
    LogSelection onlyNew = new LogSelection(true, true, true, 0, 0);
    merge = merge(onlyNew, false, false);
    absent.add(nodeId("n1"));
    turn(0);
    absent.clear();
    turn(20_000);

    long began = Duration.between(Instant.EPOCH, Clusters.WALL_CLOCK).toNanos();
    assertThat(to("n1").asked)
        .containsExactly(new LogQuestion(taskId("a"), onlyNew.allSince(began)));
    assertThat(to("n2").asked).containsExactly(new LogQuestion(taskId("b"), onlyNew));
  }

  @Test
  void a_manager_waits_until_it_knows_what_the_leader_knew() {
    state = ClusterState.empty();
    assertThat(turn(0)).isFalse();
    state = swarm(1, node("n2"));
    turn(1);
    assertThat(called).hasSize(2);
  }

  private static ClusterState swarm(long index, Clusters.Part... more) {
    List<Clusters.Part> parts = new ArrayList<>(List.of(more));
    parts.addAll(
        List.of(
            service("web"),
            node("n1"),
            task("web", 1).named("a").on("n1"),
            task("web", 2).named("b").on("n2")));
    return ClusterState.of(
        new Snapshot(index, 1, 0, List.of(), clusterWith(parts).objects().toList()));
  }

  private LogMerge merge(LogSelection selection, boolean prefixed, boolean terminal) {
    LogQuery order =
        new LogQuery(
            serviceId("web"), Optional.empty(), selection, prefixed, prefixed, terminal, 1);
    return new LogMerge(order, false, this, this, () -> {}, Clusters.WALL_CLOCK);
  }

  private boolean turn(long millis) {
    return merge.pump(state, millis);
  }

  private static LogFrame line(String task, String text, int rest) {
    return logFrame(Kind.STDOUT, task, text, rest);
  }

  private static LogFrame at(long nanos, String task) {
    return new LogFrame(Kind.STDOUT, taskId(task), nanos, 0, "", ISO_8859_1.encode("" + nanos));
  }

  private static LogFrame logFrame(Kind kind, String task, String text, int rest) {
    return new LogFrame(kind, taskId(task), 7, rest, "", ISO_8859_1.encode(text));
  }

  private Played to(String node) {
    return Objects.requireNonNull(called.get(nodeId(node)));
  }

  private void says(String node, LogFrame... logFrames) {
    to(node).reading = false;
    List.of(logFrames).forEach(logFrame -> to(node).hearer.onData(logFrame.encoded()));
  }

  private List<String> frames() {
    List<String> frames = new ArrayList<>();
    written.flip();
    while (written.hasRemaining()) {
      int stream = written.getInt() >> 24;
      byte[] text = new byte[written.getInt()];
      written.get(text);
      frames.add(stream + " " + new String(text, ISO_8859_1));
    }
    return frames;
  }

  @Override
  public Optional<Calls.Call> call(NodeId node, Calls.Listener hearer) {
    return absent.contains(node)
        ? Optional.empty()
        : Optional.of(called.compute(node, (_, _) -> new Played(hearer)));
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
    written.put(bytes);
  }

  private static final class Played implements Calls.Call {
    final Calls.Listener hearer;
    final List<LogQuestion> asked = new ArrayList<>();
    boolean reading;
    boolean hungUp;

    Played(Calls.Listener hearer) {
      this.hearer = hearer;
    }

    @Override
    public void send(byte[] bytes) {
      ByteBuffer questions = ByteBuffer.wrap(bytes).position(asked.isEmpty() ? 1 : 0);
      while (questions.hasRemaining()) {
        asked.add(LogQuestion.decode(questions));
      }
    }

    @Override
    public void read() {
      reading = true;
    }

    @Override
    public void close() {
      hungUp = true;
    }
  }
}
