package dev.waggle.manager.core.reading.history;

import dev.waggle.protocol.Epoch;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A position in the history of one swarm. As text it is {@code count-nonce.index.position}. */
public record HistoryCursor(Epoch epoch, long index, int position) {
  private static final Pattern PATTERN =
      Pattern.compile("([1-9]\\d{0,17})-(\\w{1,64})\\.(\\d{1,18})\\.(\\d{1,9})");

  public String text() {
    return epoch + "." + index + "." + position;
  }

  /** Parses the format of {@link #text}. Returns empty for any other text. */
  public static Optional<HistoryCursor> parse(String text) {
    Matcher match = PATTERN.matcher(text);
    return match.matches()
        ? Optional.of(
            new HistoryCursor(
                new Epoch(Long.parseLong(match.group(1)), match.group(2)),
                Long.parseLong(match.group(3)),
                Integer.parseInt(match.group(4))))
        : Optional.empty();
  }
}
