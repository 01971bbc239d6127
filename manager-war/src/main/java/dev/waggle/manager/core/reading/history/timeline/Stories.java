package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.HistoryFacts;
import dev.waggle.manager.core.reading.history.HistoryKey;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.state.ClusterState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Filters and pages the history in memory, where the database cannot because the result depends on
 * sentences or on other rows. Has no side effects.
 *
 * @param state used to resolve node names
 * @param by a case-insensitive substring of the author
 * @param text a case-insensitive substring of a sentence, name or id
 * @param type the type of the events; task rows are always read
 */
public record Stories(
    ClusterState state,
    Optional<String> by,
    Optional<String> text,
    Optional<String> type,
    int limit) {
  /** A request reads no more rows than this, and the rest of the last entry. */
  public static final int MAX_ROWS = 50_000;

  /** How many events a page may exceed its limit by, to include the cause of its last tasks. */
  private static final int OVERRUN = 100;

  private static final Comparator<HistoryKey> IN_ORDER =
      Comparator.<HistoryKey>comparingLong(key -> key.epoch().count())
          .thenComparing(key -> key.epoch().nonce())
          .thenComparingLong(HistoryKey::index)
          .thenComparingInt(HistoryKey::position);

  /** Returns the matching rows, ungrouped. */
  public HistoryPage rows(Iterator<HistoryRow> newestFirst) {
    NodeNameIndex names = new NodeNameIndex(state);
    List<HistoryRow> found = new ArrayList<>();
    for (int read = 1; newestFirst.hasNext(); read++) {
      HistoryRow row = newestFirst.next();
      names.remember(row);
      if (matches(new Event(row, List.of()), names)) {
        found.add(row);
      }
      if (found.size() == limit || read == MAX_ROWS) {
        return new HistoryPage(found, Optional.of(row.key().cursor().text()));
      }
    }
    return new HistoryPage(found, Optional.empty());
  }

  /** The events that match, each with its tasks. A page ends between entries. */
  public Story.StoryPage folded(Iterator<HistoryRow> newestFirst) {
    NodeNameIndex names = new NodeNameIndex(state);
    List<Story> found = new ArrayList<>();
    TaskGrouping folding =
        new TaskGrouping(event -> {
          if (matches(event, names)) {
            found.add(event.toStory(names));
          }
        });
    List<HistoryRow> entry = new ArrayList<>();
    Optional<String> next = Optional.empty();
    for (int read = 0; next.isEmpty() && newestFirst.hasNext(); read++) {
      HistoryRow row = newestFirst.next();
      names.remember(row);
      if (!entry.isEmpty() && !isOfSameEntry(row.key(), entry.getFirst().key())) {
        folding.add(entry);
        folding.rewindTo(row.at());
        if (read >= MAX_ROWS || found.size() >= limit + (folding.isOpen() ? OVERRUN : 0)) {
          next = Optional.of(entry.getLast().key().cursor().text());
        }
        entry.clear();
      }
      if (next.isEmpty()) {
        entry.add(row);
      }
    }
    folding.add(entry);
    folding.closeAll();
    found.sort(Comparator.comparing(Story::key, IN_ORDER).reversed());
    return new Story.StoryPage(found, next);
  }

  private static boolean isOfSameEntry(HistoryKey one, HistoryKey other) {
    return one.index() == other.index() && one.epoch().equals(other.epoch());
  }

  private boolean matches(Event event, NodeNameIndex names) {
    HistoryRow row = event.head();
    return type.map(row.type()::equals).orElse(true)
        && by.map(part ->
                anyContains(part, Stream.concat(names.author(row).stream(), row.by().stream())))
            .orElse(true)
        && text.map(part -> anyContains(part, texts(event, names))).orElse(true);
  }

  private static Stream<String> texts(Event event, NodeNameIndex names) {
    HistoryFacts facts = event.head().facts();
    return Stream.concat(
        Stream.of(
            event.text(names),
            event.head().id(),
            facts.name().orElse(""),
            facts.message().orElse("")),
        event.changes().stream().map(move -> move.line(names)));
  }

  private static boolean anyContains(String part, Stream<String> texts) {
    String wanted = part.toLowerCase(Locale.ROOT);
    return texts.anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(wanted));
  }
}
