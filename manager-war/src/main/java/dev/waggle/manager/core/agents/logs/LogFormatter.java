package dev.waggle.manager.core.agents.logs;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Printable;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Formats log lines for Docker clients: frame header, time, details, text.
 *
 * @param idsOnly whether the details leave out what the log driver adds, which are values of the
 *     environment and of labels
 */
record LogFormatter(LogQuery logQuery, boolean idsOnly) {
  private static final Pattern DETAIL = Pattern.compile("[\\w.~%+-]+=[\\w.~%+-]*");
  private static final int HEADER_BYTES = 8;

  /** Formats the first piece of a line. Further pieces are written unchanged. */
  ByteBuffer line(String node, LogFrame first) {
    String prefix =
        (logQuery.timestamps() ? LogTime.text(first.nanos()) + " " : "")
            + (logQuery.details() ? details(node, first) : "");
    int length = prefix.length() + first.text().remaining();
    ByteBuffer line = ByteBuffer.allocate(HEADER_BYTES + length);
    if (!logQuery.terminal()) {
      line.putInt((first.kind() == LogFrame.Kind.STDOUT ? 1 : 2) << 24)
          .putInt(length + first.rest());
    }
    return line.put(prefix.getBytes(StandardCharsets.US_ASCII))
        .put(first.text().duplicate())
        .flip();
  }

  /** Formats a warning as a task's log line, because the Docker CLI exits on any other output. */
  ByteBuffer warning(String node, TaskId task, long nanos, String message) {
    String text = "warning: " + Printable.line(message) + (logQuery.terminal() ? "\r\n" : "\n");
    return line(
        node,
        new LogFrame(
            LogFrame.Kind.STDERR, task, nanos, 0, "", StandardCharsets.UTF_8.encode(text)));
  }

  private String details(String node, LogFrame logFrame) {
    SortedMap<String, String> all = new TreeMap<>();
    for (String detail : logFrame.details().split(",", -1)) {
      if (!idsOnly && DETAIL.matcher(detail).matches()) {
        int equals = detail.indexOf('=');
        all.put(detail.substring(0, equals), detail.substring(equals + 1));
      }
    }
    // Drop percent-encoded spellings of the next three keys, which could spoof another task.
    all.keySet().removeIf(key -> key.matches("(?i).*%(2e|6[1-9a-f]|7[0-9a]).*"));
    all.put("com.docker.swarm.node.id", node);
    all.put("com.docker.swarm.service.id", logQuery.service().value());
    all.put("com.docker.swarm.task.id", logFrame.task().value());
    StringJoiner joined = new StringJoiner(",", "", " ");
    all.forEach((key, value) -> joined.add(key + "=" + value));
    return joined.toString();
  }
}
