package dev.waggle.manager.adapter.gate.agents;

import static dev.waggle.manager.core.Clusters.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.MoveStep;
import dev.waggle.protocol.data.MoveStep.Kind;
import dev.waggle.protocol.data.MoveStep.Result;
import dev.waggle.protocol.exec.ExecFrame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RelayedTransportTest {
  private final Agent source = new Agent(node("n1").build());
  private final Agent target = new Agent(node("n2").build());
  private final DataTransport transport =
      new RelayedTransport(
          (node, loop, listener) ->
              Optional.of((node.equals(source.node.id()) ? source : target).open(loop, listener)),
          Duration.ZERO);

  @Test
  void the_archive_is_relayed_and_installed_only_on_request() {
    try (DataTransport.StagedCopy copy = copy()) {
      assertThat(target.received).isEqualTo(ExecFrame.MAX_BYTES);
      assertThat(target.steps).containsExactly(Kind.RECEIVE, Kind.DIGEST);
      assertThat(copy.install((_, _) -> {})).containsExactly("old name");
    }
    assertThat(source.steps).containsExactly(Kind.SEND, Kind.DIGEST);
  }

  @Test
  void only_the_source_marks_its_copy() {
    transport.markOld(source.node, target.node, List.of(LocalData.volume("db")));
    assertThat(source.steps).containsExactly(Kind.MARK);
    assertThat(target.steps).isEmpty();
  }

  @Test
  void a_mark_that_stalls_ends_before_the_client_gives_up() {
    IntStream.range(0, 50).forEach(_ -> source.queue(ExecFrame.ALIVE.encodeEmpty()));
    assertThatThrownBy(
            () -> transport.markOld(source.node, target.node, List.of(LocalData.volume("db"))))
        .hasMessageContaining("too long");
  }

  @Test
  void a_copy_that_differs_is_discarded() {
    target.digest = "other";
    assertFails("differs from its copy");
  }

  @Test
  void a_hung_target_is_named_and_nothing_piles_up_for_it() {
    target.isHung = true;
    assertFails(target.node.displayName() + " does not answer");
    assertThat(target.received).isZero();
  }

  @Test
  void a_node_cannot_send_a_step_to_the_other() {
    source.queue(ExecFrame.OPEN.encodeEmpty());
    assertFails("malformed");
  }

  @Test
  void a_long_step_of_a_living_node_is_no_failure() {
    IntStream.range(0, 100).forEach(_ -> target.queue(ExecFrame.ALIVE.encodeEmpty()));
    copy().close();
  }

  @Test
  void a_copy_that_stalls_on_a_living_node_ends() {
    IntStream.range(0, 1_000).forEach(_ -> target.queue(ExecFrame.ALIVE.encodeEmpty()));
    assertFails(target.node.displayName() + ": no progress");
  }

  @Test
  void a_sync_that_stalls_ends() {
    try (DataTransport.StagedCopy copy = copy()) {
      IntStream.range(0, 1_000).forEach(_ -> target.queue(ExecFrame.ALIVE.encodeEmpty()));
      assertThatThrownBy(() -> copy.install((_, _) -> {})).hasMessageContaining("no progress");
    }
  }

  @Test
  void an_inner_path_counts_once_and_must_really_be_inside() {
    source.realPaths.addAll(List.of("/a", "/a/b", "/a", "/disk"));
    assertThat(measure().bytes()).isOne();
    assertThatThrownBy(this::measure).hasMessageContaining("a link leads out of /a");
  }

  @Test
  void the_target_is_also_asked_about_missing_data() {
    assertThat(measure().missing()).containsExactly("/a", "/a/b");
    assertThat(target.steps).containsExactly(Kind.CHECK);
  }

  private DataTransport.Estimate measure() {
    return transport.measure(
        source.node,
        target.node,
        List.of(LocalData.path("/a"), LocalData.path("/a/b")),
        (_, _) -> {});
  }

  private void assertFails(String reason) {
    assertThatThrownBy(() -> copy()).hasMessageContaining(reason);
    assertThat(source.isClosed && target.isClosed).isTrue();
  }

  private DataTransport.StagedCopy copy() {
    return transport.copy(source.node, target.node, List.of(LocalData.volume("db")), (_, _) -> {});
  }

  private static final class Agent implements Calls.Call {
    final Node node;
    final List<Kind> steps = new ArrayList<>();
    final Deque<byte[]> output = new ArrayDeque<>();
    Consumer<byte[]> manager = _ -> {};
    final Deque<String> realPaths = new ArrayDeque<>();
    String digest = "same";
    int received;
    boolean isHung;
    boolean isClosed;

    Agent(Node node) {
      this.node = node;
    }

    Calls.Call open(Executor loop, Calls.Listener listener) {
      manager = bytes -> loop.execute(() -> listener.onData(bytes));
      return this;
    }

    /** Splits the frame within its header. */
    void queue(byte[] frame) {
      output.add(Arrays.copyOf(frame, 2));
      output.add(Arrays.copyOfRange(frame, 2, frame.length));
    }

    @Override
    public void send(byte[] frame) {
      if (frame[0] == ExecFrame.OPEN.ordinal()) {
        Kind kind =
            EngineJson.log()
                .fromJson(
                    Arrays.copyOfRange(frame, ExecFrame.HEADER_BYTES, frame.length), MoveStep.class)
                .kind();
        steps.add(kind);
        if (kind == Kind.SEND) {
          queue(ExecFrame.DATA.encode(new byte[ExecFrame.MAX_BYTES]));
        }
        queue(
            ExecFrame.READY.encode(
                EngineJson.log()
                    .toJsonBytes(
                        new Result(
                            Optional.ofNullable(realPaths.poll())
                                .map(path ->
                                    new MoveStep.Source(1, path, "", Map.of(), false, Map.of())),
                            Optional.of(digest),
                            Optional.of("old\nname")))));
      } else {
        received += Math.max(0, frame.length - ExecFrame.HEADER_BYTES);
      }
    }

    @Override
    public boolean isBacklogged() {
      return isHung;
    }

    @Override
    public void read() {
      if (!isHung) {
        manager.accept(output.isEmpty() ? ExecFrame.ALIVE.encodeEmpty() : output.remove());
      }
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
