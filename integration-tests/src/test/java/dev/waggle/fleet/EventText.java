package dev.waggle.fleet;

import dev.waggle.json.EngineJson;
import dev.waggle.node.Packing;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ManagerMessage.Networks;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The line of one event. A thousand streams carry the same table: the stream that is ahead writes
 * the text, the others compare theirs with it, and it is parsed once.
 */
final class EventText {
  private static final int DATA = "data: ".length();

  private final Map<PlayedTable, PlayedTable> results = new HashMap<>();
  private byte[] bytes = new byte[256];
  private int length;
  private boolean whole;
  private @Nullable ManagerMessage message;

  /** Writes the piece at this offset. Returns this text, or a copy if the piece differs. */
  EventText with(int at, byte[] piece, int from, int to) {
    int known = Math.min(to - from, length - at);
    int more = to - from - known;
    if (!Arrays.equals(bytes, at, at + known, piece, from, from + known) || (whole && more > 0)) {
      return new EventText().with(0, bytes, 0, at).with(at, piece, from, to);
    }
    if (length + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * (length + more));
    }
    System.arraycopy(piece, from + known, bytes, length, more);
    length += more;
    return this;
  }

  /** Returns the complete text that ends at this offset. */
  EventText endingAt(int end) {
    EventText ended = end == length ? this : new EventText().with(0, bytes, 0, end);
    ended.whole = true;
    return ended;
  }

  /** Returns false for a comment line or the body of an error. */
  boolean isEvent() {
    return length > DATA && bytes[0] == 'd';
  }

  String beginning() {
    return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
  }

  /**
   * Parses the message once. The table of any stream with this text will do, because all of them
   * have the rows that the text refers to.
   */
  ManagerMessage message(PlayedTable held) {
    if (message == null) {
      try {
        ManagerMessage sent =
            EngineJson.log()
                .fromJson(
                    new ByteArrayInputStream(bytes, DATA, length - DATA), ManagerMessage.class);
        message =
            sent instanceof ManagerMessage.Lean
                ? Packing.expand(sent, held.referable())
                : Packing.unpack(sent);
      } catch (IOException e) {
        throw new UncheckedIOException("reading an event", e);
      }
    }
    return message;
  }

  /** Returns the table after this {@code Networks} message is applied. */
  PlayedTable appliedTo(PlayedTable held) {
    return results.computeIfAbsent(held, table -> table.after((Networks) message(table)));
  }
}
