package dev.waggle.cli.command;

import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Words;
import dev.waggle.node.LocalHttpExchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads an answer of JSON lines: progress, and then a result or an error. */
public final class ProgressLines {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private record Detail(long current, long total) {}

  private record Message(String status, String id, Optional<Detail> progressDetail, String error) {
    String text() {
      return (id.isEmpty() ? "" : id + ": ")
          + status
          + progressDetail
              .filter(bytes -> bytes.current() > 0)
              .map(bytes ->
                  " "
                      + Words.bytes(bytes.current())
                      + (bytes.total() > 0 ? " of " + Words.bytes(bytes.total()) : ""))
              .orElse("");
    }
  }

  private ProgressLines() {}

  /**
   * Returns the result; empty if the answer ends without one.
   *
   * @param resultOf parses a line, and returns its result if it has one
   * @param errorPrefix begins the {@link Failure} for a line with an error
   */
  public static <T> Optional<T> follow(
      LocalHttpExchange exchange,
      Function<String, Optional<T>> resultOf,
      String errorPrefix,
      Consumer<String> progress)
      throws IOException {
    Optional<T> result = Optional.empty();
    long shownAt = System.nanoTime();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (byte[] part = exchange.read(); part.length > 0; part = exchange.read()) {
      for (byte next : part) {
        line.write(next);
        String json = next == '\n' ? line.toString(StandardCharsets.UTF_8) : "";
        if (json.isBlank()) {
          continue;
        }
        line.reset();
        Message message = EngineJson.api().fromJson(json, Message.class);
        if (!message.error().isEmpty()) {
          throw new Failure(errorPrefix + message.error());
        }
        result = result.or(() -> resultOf.apply(json));
        if (result.isEmpty() && System.nanoTime() - shownAt > INTERVAL.toNanos()) {
          shownAt = System.nanoTime();
          progress.accept("  " + message.text());
        }
      }
    }
    return result;
  }
}
