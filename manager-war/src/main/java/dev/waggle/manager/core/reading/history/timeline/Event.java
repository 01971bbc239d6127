package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.PolicyRow;
import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A history row, and the slot changes that it caused.
 *
 * @param head the cause; if there is none, the newest task row of the changes
 */
record Event(HistoryRow head, List<SlotChange> changes) {
  private static final Comparator<SlotChange> LIST_ORDER =
      Comparator.comparing(SlotChange::outcome)
          .thenComparing(change -> NodeNameIndex.service(change.newest()))
          .thenComparingLong(SlotChange::slot);

  Story toStory(NodeNameIndex names) {
    boolean ofTasks = isOfTasks();
    boolean hasDetails = changes.size() > (ofTasks ? 1 : 0);
    return new Story(
        head.key(),
        head.at(),
        head.by(),
        head.type(),
        head.action(),
        head.id(),
        head.facts(),
        names.author(head),
        text(names),
        ofTasks ? changes.stream().anyMatch(Event::isTrouble) : Sentences.isTrouble(head),
        hasDetails ? Optional.of(folded(names)) : Optional.empty());
  }

  private boolean isOfTasks() {
    return head.type().equals("task") && !new PolicyRow(head).beginsMove();
  }

  String text(NodeNameIndex names) {
    if (!isOfTasks() || changes.isEmpty()) {
      return new Sentences(names).of(head);
    }
    List<SlotChange> failed =
        changes.stream().filter(change -> change.outcome() == SlotChange.Outcome.FAILED).toList();
    if (failed.size() > 1) {
      return failed.size()
          + " tasks of "
          + NodeNameIndex.service(head)
          + " failed, last "
          + failed.getFirst().line(names).replaceFirst(" failed", "");
    }
    if (failed.size() == 1 || changes.size() == 1) {
      return (failed.isEmpty() ? changes : failed).getFirst().line(names);
    }
    return changes.size() + " tasks of " + NodeNameIndex.service(head) + " changed";
  }

  private static boolean isTrouble(SlotChange change) {
    return change.outcome() == SlotChange.Outcome.FAILED
        || change.outcome() == SlotChange.Outcome.UNHEALTHY
        || change.outcome() == SlotChange.Outcome.WAITED;
  }

  private Story.FoldedTasks folded(NodeNameIndex names) {
    Map<SlotChange.Outcome, Integer> counts = new TreeMap<>();
    changes.forEach(change -> counts.merge(change.outcome(), 1, Integer::sum));
    List<String> words = new ArrayList<>();
    counts.forEach((outcome, count) -> {
      String noun = " " + Words.plural(count, "task") + " ";
      words.add(count + (words.isEmpty() ? noun : " ") + outcome.words);
    });
    return new Story.FoldedTasks(
        changes.size(),
        String.join(", ", words),
        changes.stream()
            .sorted(LIST_ORDER)
            .limit(Story.FoldedTasks.LINES)
            .map(change -> change.line(names))
            .toList());
  }
}
