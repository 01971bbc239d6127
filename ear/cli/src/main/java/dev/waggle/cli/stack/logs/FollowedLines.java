package dev.waggle.cli.stack.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.model.meta.FrozenText;
import dev.waggle.protocol.logs.LineFilter;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Continues a search with the lines that are followed. Their streams begin a little earlier than
 * the search ends, so that none is lost in between. Thread-safe.
 */
final class FollowedLines {
  private final LogSearch.Lines wanted;
  private final Map<String, String> newestFound = new HashMap<>();
  private final Map<String, LineFilter> filters = new HashMap<>();
  private final List<LineFilter.Found> found = new ArrayList<>();

  FollowedLines(LogSearch.Lines wanted) {
    this.wanted = wanted;
  }

  /** Returns true, so that the search goes on. */
  synchronized boolean onFound(LogLine line) {
    newestFound.merge(line.task(), line.time(), (a, b) -> a.compareTo(b) > 0 ? a : b);
    return true;
  }

  /** Returns what to print for a followed line: nothing, or it with the lines before a match. */
  synchronized List<LogLine> select(LogLine line) {
    if (line.time().isEmpty() || FrozenText.INCOMPLETE_LOGS.isIn(line.text())) {
      return List.of(line);
    }
    if (line.time().compareTo(newestFound.getOrDefault(line.task(), "")) <= 0) {
      return List.of();
    }
    if (wanted.text().isEmpty()) {
      return List.of(line);
    }
    found.clear();
    byte[] text = line.text().getBytes(ISO_8859_1);
    filters
        .computeIfAbsent(line.task(), _ -> new LineFilter(wanted, found::add))
        .line(LogTime.nanos(Instant.parse(line.time())), false, text, 0, text.length);
    return found.stream()
        .map(it ->
            new LogLine(
                LogTime.text(it.nanos()),
                line.task(),
                line.replica(),
                line.node(),
                line.hasEnded(),
                ISO_8859_1.decode(it.text()).toString()))
        .toList();
  }
}
