package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.agents.logs.Calls;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.MoveStep;
import dev.waggle.protocol.exec.ExecFrame;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The call to one node of a move, as frames. Confined to the move's thread, and never blocks. */
final class MoveCall implements Calls.Listener {
  /**
   * A node sends a frame every second. Ticks are counted, so this manager's own pause is no fault.
   */
  private static final int MAX_SILENT_TICKS = 30;

  /** Takes a node's idle connection, if it has one now. The listener runs on {@code loop}. */
  @FunctionalInterface
  interface Dialer {
    Optional<Calls.Call> call(NodeId node, Executor loop, Calls.Listener listener);
  }

  private final Node node;
  private final ByteBuffer frame =
      ByteBuffer.allocate(ExecFrame.HEADER_BYTES + ExecFrame.MAX_BYTES);
  private Optional<Calls.Call> call = Optional.empty();
  private Optional<MoveStep> step = Optional.empty();
  private Optional<MoveStep.Result> result = Optional.empty();
  private final Consumer<byte[]> onArchiveFrame;
  private int silentTicks;

  MoveCall(Node node, Consumer<byte[]> onArchiveFrame) {
    this.node = node;
    this.onArchiveFrame = onArchiveFrame;
  }

  boolean dial(Dialer dialer, Executor loop) {
    if (call.isEmpty()) {
      call = dialer.call(node.id(), loop, this);
      send(new byte[] {MoveStep.CALL_TYPE});
    }
    return call.isPresent();
  }

  void begin(MoveStep.Kind kind, LocalData item, Optional<MoveStep.Source> source) {
    step = Optional.of(new MoveStep(kind, item.source(), item.path(), source));
    result = Optional.empty();
    byte[] json = EngineJson.log().toJsonBytes(step.get());
    if (json.length > ExecFrame.MAX_BYTES) {
      throw failure("the volume has too many labels");
    }
    send(ExecFrame.OPEN.encode(json));
  }

  Optional<MoveStep.Result> result() {
    return result;
  }

  void send(byte[] bytes) {
    call.ifPresent(open -> open.send(bytes));
  }

  boolean isBacklogged() {
    return call.filter(Calls.Call::isBacklogged).isPresent();
  }

  void read() {
    call.ifPresent(Calls.Call::read);
  }

  /**
   * @param isAwaited false while this manager does not read the call
   */
  void tick(boolean isAwaited) {
    send(ExecFrame.ALIVE.encodeEmpty());
    if (isAwaited && ++silentTicks > MAX_SILENT_TICKS) {
      throw lost("does not answer");
    }
  }

  @Override
  public void onData(byte[] bytes) {
    silentTicks = 0;
    for (int at = 0; at < bytes.length; ) {
      int count = Math.min(missingBytes(), bytes.length - at);
      frame.put(bytes, at, count);
      at += count;
      if (missingBytes() == 0) {
        onFrame();
        frame.clear();
      }
    }
  }

  private int missingBytes() {
    int content = frame.position() < ExecFrame.HEADER_BYTES ? 0 : frame.getChar(1);
    return ExecFrame.HEADER_BYTES + content - frame.position();
  }

  /** Only an archive is passed on, so one node cannot send steps to the other. */
  private void onFrame() {
    ExecFrame kind = ExecFrame.of(frame.get(0)).orElseThrow(this::malformed);
    if (kind == ExecFrame.DATA
        && result.isEmpty()
        && step.filter(it -> it.kind() == MoveStep.Kind.SEND).isPresent()) {
      onArchiveFrame.accept(Arrays.copyOf(frame.array(), frame.position()));
    } else if (kind == ExecFrame.READY) {
      result = Optional.of(content(MoveStep.Result.class));
    } else if (kind == ExecFrame.REFUSAL) {
      throw failure(content(ExecFrame.Refusal.class).reason());
    } else if (kind != ExecFrame.ALIVE) {
      throw malformed();
    }
  }

  private <T> T content(Class<T> type) {
    try {
      return EngineJson.log()
          .fromJson(
              Arrays.copyOfRange(frame.array(), ExecFrame.HEADER_BYTES, frame.position()), type);
    } catch (MalformedJsonException _) {
      throw malformed();
    }
  }

  @Override
  public void onClosed() {
    throw lost("has closed the connection");
  }

  void close() {
    call.ifPresent(Calls.Call::close);
    call = Optional.empty();
  }

  RejectedException failure(String reason) {
    String subject = step.map(it -> it.name() + " on ").orElse("") + node.displayName();
    return RejectedException.conflict(Printable.line(subject + ": " + reason));
  }

  private RejectedException malformed() {
    return failure("the node's answer is malformed");
  }

  private RejectedException lost(String how) {
    return RejectedException.unavailable(
        node.displayName() + " " + how + ": try again when it is back");
  }
}
