package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes or decodes a heartbeat stream. Each line is a heartbeat as JSON. An empty line is a
 * <i>ping</i>, which repeats the previous heartbeat without its usage sample. Not thread-safe.
 */
public final class HeartbeatCodec {
  private Optional<Heartbeat> last = Optional.empty();

  /**
   * @param changed whether the heartbeat differs from the previous one, ignoring usage samples
   */
  public record Read(Heartbeat heartbeat, boolean changed) {}

  /** Encodes the next line, including its line feed. */
  public byte[] write(Heartbeat heartbeat) {
    byte[] text =
        recordAndCompare(heartbeat) || heartbeat.usage().isPresent()
            ? json(heartbeat)
            : new byte[0];
    byte[] line = Arrays.copyOf(text, text.length + 1);
    line[text.length] = '\n';
    return line;
  }

  /**
   * Decodes the next line, given without its line feed.
   *
   * @throws RuntimeException as {@link #parse}, also for a ping before any heartbeat
   */
  public Read read(byte[] line) {
    if (line.length == 0 && last.isPresent()) {
      return new Read(last.get(), false);
    }
    Heartbeat heartbeat = parse(line);
    return new Read(heartbeat, recordAndCompare(heartbeat));
  }

  private boolean recordAndCompare(Heartbeat heartbeat) {
    Optional<Heartbeat> before = last;
    last = Optional.of(heartbeat.withUsage(Optional.empty()));
    return !last.equals(before);
  }

  /** Encodes a heartbeat. If it is too large, drops the per-task usage, which matters least. */
  public static byte[] json(Heartbeat heartbeat) {
    byte[] encoded = EngineJson.log().toJsonBytes(heartbeat, AgentMessage.class);
    return heartbeat
        .usage()
        .filter(sample -> encoded.length > Heartbeat.MAX_BYTES && !sample.tasks().isEmpty())
        .map(sample -> new UsageReport(sample.machine(), sample.size(), sample.disk(), Map.of()))
        .map(smaller -> json(heartbeat.withUsage(Optional.of(smaller))))
        .orElse(encoded);
  }

  /** Throws {@code MalformedJsonException} or {@link IllegalArgumentException} on bad input. */
  public static Heartbeat parse(byte[] json) {
    if (EngineJson.log().fromJson(json, AgentMessage.class) instanceof Heartbeat heartbeat) {
      return heartbeat;
    }
    throw new IllegalArgumentException("not a heartbeat");
  }
}
