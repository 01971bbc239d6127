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
record Event(HistoryRow head, List<SlotChange> moves) {
  private static final Comparator<SlotChange> LISTED =
      Comparator.comparing(SlotChange::outcome)
          .thenComparing(move -> NodeNameIndex.service(move.newest()))
          .thenComparingLong(SlotChange::slot);

  Story toStory(NodeNameIndex names) {
    boolean ofTasks = isOfTasks();
    boolean folds = moves.size() > (ofTasks ? 1 : 0);
    return new Story(
        head.key(),
        head.at(),
        head.by(),
        head.type(),
        head.action(),
        head.id(),
        head.facts(),
        names.who(head),
        text(names),
        ofTasks ? moves.stream().anyMatch(Event::isTrouble) : Sentences.isTrouble(head),
        folds ? Optional.of(folded(names)) : Optional.empty());
  }

  private boolean isOfTasks() {
    return head.type().equals("task") && !new PolicyRow(head).beginsMove();
  }

  String text(NodeNameIndex names) {
    if (!isOfTasks() || moves.isEmpty()) {
      return new Sentences(names).of(head);
    }
    List<SlotChange> failed =
        moves.stream().filter(move -> move.outcome() == SlotChange.Outcome.FAILED).toList();
    if (failed.size() > 1) {
      return failed.size()
          + " tasks of "
          + NodeNameIndex.service(head)
          + " failed, last "
          + failed.get(0).line(names).replaceFirst(" failed", "");
    }
    if (failed.size() == 1 || moves.size() == 1) {
      return (failed.isEmpty() ? moves : failed).get(0).line(names);
    }
    return moves.size() + " tasks of " + NodeNameIndex.service(head) + " changed";
  }

  private static boolean isTrouble(SlotChange move) {
    return move.outcome() == SlotChange.Outcome.FAILED
        || move.outcome() == SlotChange.Outcome.WAITED;
  }

  private Story.FoldedTasks folded(NodeNameIndex names) {
    Map<SlotChange.Outcome, Integer> counts = new TreeMap<>();
    moves.forEach(move -> counts.merge(move.outcome(), 1, Integer::sum));
    List<String> words = new ArrayList<>();
    counts.forEach(
        (outcome, count) -> {
          String noun = " " + Words.plural(count, "task") + " ";
          words.add(count + (words.isEmpty() ? noun : " ") + outcome.words);
        });
    return new Story.FoldedTasks(
        moves.size(),
        String.join(", ", words),
        moves.stream()
            .sorted(LISTED)
            .limit(Story.FoldedTasks.LINES)
            .map(move -> move.line(names))
            .toList());
  }
}
