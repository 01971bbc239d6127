package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.reading.history.HistoryKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An event: all that its {@link HistoryRow} has, and the same in words.
 *
 * @param who {@code by}, with the node's name for its id
 * @param trouble whether something went wrong
 * @param tasks those that changed because of it
 */
public record Story(
    HistoryKey key,
    Instant at,
    Optional<String> by,
    String type,
    String action,
    String id,
    HistoryFacts facts,
    Optional<String> who,
    String text,
    boolean trouble,
    Optional<FoldedTasks> tasks) {

  /**
   * Tasks beneath an event.
   *
   * @param text what became of all of them
   * @param lines a sentence for each of the first
   */
  public record FoldedTasks(int total, String text, List<String> lines) {
    static final int LINES = 20;

    public FoldedTasks {
      lines = List.copyOf(lines);
    }
  }

  /**
   * Events, newest first.
   *
   * @param next the cursor of the events before these, if there may be any
   */
  public record StoryPage(List<Story> rows, Optional<String> next) {
    public StoryPage {
      rows = List.copyOf(rows);
    }
  }
}
