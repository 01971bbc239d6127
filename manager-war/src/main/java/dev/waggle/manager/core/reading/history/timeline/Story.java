package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.reading.history.HistoryKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A history event for display: the fields of its {@link HistoryRow}, plus a sentence.
 *
 * @param who {@code by}, with the node's id replaced by its name
 * @param trouble whether something went wrong
 * @param tasks the tasks that changed because of the event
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
   * The task changes grouped under an event.
   *
   * @param text a summary of all the changes
   * @param lines a sentence for each of the first changes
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
