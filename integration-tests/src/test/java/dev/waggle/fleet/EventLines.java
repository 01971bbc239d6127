package dev.waggle.fleet;

import io.netty.buffer.ByteBuf;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The events of one assignment stream, from the chunks of its body. */
final class EventLines {
  /** Events with a common prefix of this many bytes are probably identical. */
  private static final int BEGINNING = 400;

  private final Shared shared;
  private final Consumer<EventText> sink;
  private EventText text = new EventText();
  private int at;

  /** Caches the latest network table events by their prefix. */
  static final class Shared {
    private static final int MAX = 64;

    private final Map<String, EventText> texts = new LinkedHashMap<>(MAX, 1, true);
    private final byte[] piece = new byte[64 << 10];

    private EventText like(EventText begun) {
      String beginning = begun.beginning();
      if (!beginning.startsWith("data: {\"Networks\"")
          && !beginning.startsWith("data: {\"Lean\"")
          && !beginning.startsWith("data: {\"Packed\"")) {
        return begun;
      }
      EventText found = texts.computeIfAbsent(beginning, _ -> begun);
      if (texts.size() > MAX) {
        texts.remove(texts.keySet().iterator().next());
      }
      return found;
    }
  }

  EventLines(Shared shared, Consumer<EventText> sink) {
    this.shared = shared;
    this.sink = sink;
  }

  void take(ByteBuf chunk) {
    while (chunk.isReadable()) {
      int max = Math.min(chunk.readableBytes(), at < BEGINNING ? BEGINNING - at : 64 << 10);
      int end = chunk.bytesBefore(max, (byte) '\n');
      int size = end < 0 ? max : end;
      chunk.readBytes(shared.piece, 0, size);
      text = text.with(at, shared.piece, 0, size);
      boolean wasShort = at < BEGINNING;
      at += size;
      if (wasShort && (at == BEGINNING || end >= 0)) {
        text = shared.like(text);
      }
      if (end >= 0) {
        chunk.skipBytes(1);
        endLine();
      }
    }
  }

  private void endLine() {
    if (at > 0) {
      EventText ended = text.endingAt(at);
      text = new EventText();
      at = 0;
      if (ended.isEvent()) {
        sink.accept(ended);
      }
    }
  }
}
