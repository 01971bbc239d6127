package dev.waggle.protocol.logs;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.stack.DeletedLogs;
import java.util.List;
import java.util.Optional;

/**
 * A manager's search in a node's live and kept logs. It is framed as a {@code DataFrame}, and
 * answered with {@link SearchFrame}s.
 *
 * @param services full names; none means all. Likewise the ids in {@code tasks}
 * @param tail how many of each task's last found lines to send, or {@link LogSelection#ALL}
 * @param deleted the tombstones, which a node that has just returned may not have yet
 */
public record LogSearch(
    Optional<String> stack,
    List<String> services,
    List<String> tasks,
    Lines lines,
    long tail,
    List<DeletedLogs> deleted) {
  public static final byte CALL_TYPE = 5;

  /** The parameter by which an agent's idle connection says that it takes searches. */
  public static final String OFFER = "search";

  public static final int MAX_TEXT = 1_000;
  public static final int MAX_CONTEXT = 1_000;

  /**
   * Selects lines by time and text.
   *
   * @param untilNanos inclusive, as {@code sinceNanos} is; since 1970 by the node's clock
   * @param text empty matches every line
   * @param before how many lines of the same task to add before each match; likewise {@code after}
   */
  public record Lines(
      long sinceNanos, long untilNanos, String text, boolean ignoreCase, int before, int after) {
    public static final long NO_END = Long.MAX_VALUE;
  }

  public LogSearch {
    services = Copies.of(services);
    tasks = Copies.of(tasks);
    deleted = Copies.of(deleted);
  }

  public boolean selects(String stackName, String service) {
    return stack.orElse(stackName).equals(stackName)
        && (services.isEmpty() || services.contains(service));
  }

  public boolean selects(LogOrigin origin) {
    return selects(origin.stack(), origin.service())
        && (tasks.isEmpty() || tasks.contains(origin.task().value()))
        && deleted.stream().noneMatch(it -> it.covers(origin.stack(), origin.created()));
  }

  /** What to ask of an engine. It can take the tail only if no line is filtered out later. */
  public LogSelection selection() {
    boolean takesAll = lines.text().isEmpty() && lines.untilNanos() == Lines.NO_END;
    return new LogSelection(
        true, true, false, lines.sinceNanos(), takesAll ? tail : LogSelection.ALL);
  }
}
