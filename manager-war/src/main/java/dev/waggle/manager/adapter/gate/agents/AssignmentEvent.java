package dev.waggle.manager.adapter.gate.agents;

import dev.waggle.json.EngineJson;
import dev.waggle.json.JsonParts;
import dev.waggle.node.Packing;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.compact.TableBase;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A message as a server-sent event, encoded when the first stream needs it. Streams that carry the
 * same network table share its bytes. Thread-safe.
 */
final class AssignmentEvent {
  /** Shorter JSON is not compressed: it fits into a few packets anyway. */
  static final int MIN_PACKED = 4 << 10;

  private static final byte[] BEGIN = "data: ".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "\n\n".getBytes(StandardCharsets.US_ASCII);

  private final ManagerMessage message;
  private final TableBase base;
  private final Executor encoders;
  private final Encoding table = new Encoding();
  private byte @Nullable [] keepAlive;

  AssignmentEvent(ManagerMessage message, TableBase base, Executor encoders) {
    this.base = base;
    this.message = message;
    this.encoders = encoders;
  }

  @SuppressWarnings("ReferenceEquality") // comparing tables costs as much as encoding one
  boolean wraps(ManagerMessage other) {
    return message == other;
  }

  /**
   * Returns the encoded event, which must not be modified. A stream that ends cancels the future,
   * or reconnecting agents would fill the encoders' queue faster than it drains.
   */
  CompletableFuture<Iterator<byte[]>> parts() {
    if (message instanceof ManagerMessage.KeepAlive) {
      return CompletableFuture.completedFuture(List.of(keepAlive()).iterator());
    }
    if (message instanceof ManagerMessage.Networks) {
      return table.read();
    }
    return CompletableFuture.supplyAsync(this::withPayloads, encoders);
  }

  private synchronized byte[] keepAlive() {
    if (keepAlive == null) {
      keepAlive = framed(json(message));
    }
    return keepAlive;
  }

  /** The encoding of a network table, shared by all streams that wait for it. */
  private final class Encoding {

    private @Nullable CompletableFuture<byte[]> bytes;
    private int readers;

    @SuppressWarnings("FutureReturnValueIgnored")
    synchronized CompletableFuture<Iterator<byte[]>> read() {
      if (bytes == null) {
        bytes = CompletableFuture.supplyAsync(this::encode, encoders);
      }
      CompletableFuture<Iterator<byte[]>> result = bytes.thenApply(all -> List.of(all).iterator());
      readers++;
      result.whenComplete((_, _) -> removeReader());
      return result;
    }

    private synchronized void removeReader() {
      readers--;
      if (readers == 0 && bytes != null && bytes.cancel(false)) {
        bytes = null;
      }
    }

    private byte[] encode() {
      return framed(
          Packing.compact((ManagerMessage.Networks) message, base)
              .map(AssignmentEvent::json)
              .orElseGet(() -> packed(json(message))));
    }
  }

  private static byte[] packed(byte[] json) {
    if (json.length < MIN_PACKED) {
      return json;
    }
    ManagerMessage.Packed compressed = Packing.pack(json);
    return compressed.deflated().size() > Packing.MAX_BYTES ? json : json(compressed);
  }

  private static byte[] json(ManagerMessage message) {
    return EngineJson.log().toJsonBytes(message, ManagerMessage.class);
  }

  private static byte[] framed(byte[] json) {
    byte[] event = Arrays.copyOf(BEGIN, BEGIN.length + json.length + END.length);
    System.arraycopy(json, 0, event, BEGIN.length, json.length);
    System.arraycopy(END, 0, event, BEGIN.length + json.length, END.length);
    return event;
  }

  /** Encodes the data of secrets and configs lazily, as the connection drains. */
  private Iterator<byte[]> withPayloads() {
    JsonParts event = new JsonParts();
    event.write(BEGIN, 0, BEGIN.length);
    EngineJson.log().writeJson(message, ManagerMessage.class, event);
    event.write(END, 0, END.length);
    return event;
  }
}
