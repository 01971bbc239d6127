package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.PolicyRow;
import dev.waggle.manager.core.reading.history.TaskRow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Groups task rows under the event that caused them. Rows do not name their cause, so it is the
 * nearest earlier one that fits:
 *
 * <ul>
 *   <li>a task's failure, for what followed in its slot;
 *   <li>a change of a node, for the slots that had a task there and began to change right away;
 *   <li>the beginning of a rebalancing move, for its slot;
 *   <li>a change of the service's spec or the beginning of a run, unless the service's tasks were
 *       quiet in between.
 * </ul>
 *
 * <p>Log entries are added newest first. Slot changes stay open until their cause is found. A
 * service's failures are one event until something else happens, so a crash loop is one row.
 */
final class Folding {
  private static final Duration QUIET = Duration.ofMinutes(2);
  private static final Duration RIGHT_AWAY = Duration.ofSeconds(10);

  /** One service's slot changes whose cause has not been found yet. */
  private static final class Open {
    private final Map<String, SlotChange> moves = new LinkedHashMap<>();

    /** Failures, each followed by what became of its slot. */
    private final List<SlotChange> failures = new ArrayList<>();

    private final Set<String> failed = new HashSet<>();
    private Instant oldest = Instant.MAX;
  }

  /** By service, the one that has been quiet longest first. */
  private final Map<String, Open> open = new LinkedHashMap<>();

  private final Consumer<Event> closed;

  Folding(Consumer<Event> closed) {
    this.closed = closed;
  }

  /** Whether ending the page here would separate task rows from their cause. */
  boolean isOpen() {
    return !open.isEmpty();
  }

  /** Closes the changes that are too recent to have a cause at or before this time. */
  void reach(Instant time) {
    for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
      Open service = all.next();
      if (Duration.between(time, service.oldest).compareTo(QUIET) <= 0) {
        return;
      }
      close(service);
      all.remove();
    }
  }

  /** Adds one log entry's rows. Tasks go first: a removal is logged after its effects. */
  void add(List<HistoryRow> entry) {
    entry.stream().filter(row -> row.type().equals("task")).map(TaskRow::new).forEach(this::task);
    // Replacing a secret or config also creates one of that name, which gets no event of its own.
    Set<String> replaced =
        entry.stream()
            .filter(ChangedPart::isReplacement)
            .map(Folding::name)
            .collect(Collectors.toSet());
    for (HistoryRow row : entry) {
      if (!row.type().equals("task") && !(row.isCreation() && replaced.contains(name(row)))) {
        open.values().forEach(this::closeFailures);
        closed.accept(new Event(row, causedBy(row)));
        open.values().removeIf(service -> service.moves.isEmpty());
      }
    }
  }

  private static String name(HistoryRow row) {
    return row.type() + " " + row.facts().name().orElse("");
  }

  void closeAll() {
    open.values().forEach(this::close);
    open.clear();
  }

  private void task(TaskRow task) {
    HistoryRow row = task.row();
    if (row.isRemoval() && task.state().isTerminal()) {
      return; // only its record is deleted
    }
    String id = row.facts().serviceId().orElse("");
    Open service = Optional.ofNullable(open.remove(id)).orElseGet(Open::new);
    open.put(id, service);
    service.oldest = row.at();
    Optional<SlotChange> later = Optional.ofNullable(service.moves.get(SlotChange.place(row)));
    if (new PolicyRow(row).beginsMove()) {
      service.moves.remove(SlotChange.place(row));
      closed.accept(new Event(row, later.stream().toList()));
    } else if (task.hasFailed()) {
      if (service.failed.add(row.id())) {
        service.failures.add(new SlotChange(task));
        service.moves.remove(SlotChange.place(row));
        later.ifPresent(service.failures::add);
      }
    } else if (service.failed.contains(row.id())) {
      return; // the start of a task whose failure is already listed
    } else if (later.isPresent()) {
      later.get().add(task);
    } else {
      service.moves.put(SlotChange.place(row), new SlotChange(task));
    }
  }

  private List<SlotChange> causedBy(HistoryRow row) {
    List<SlotChange> caused = new ArrayList<>();
    Open own = open.get(row.id());
    PolicyRow act = new PolicyRow(row);
    if (row.type().equals("node") && !act.leavesNodeAsItWas()) {
      Instant latest = row.at().plus(RIGHT_AWAY);
      open.values()
          .forEach(
              service ->
                  take(
                      service,
                      move -> move.touches(row.id()) && !move.began().isAfter(latest),
                      caused));
    } else if (own != null
        && (row.isCreation()
            || row.isRemoval()
            || row.facts().changed().isPresent()
            || act.beginsRun())) {
      take(own, move -> true, caused);
    }
    return caused;
  }

  private static void take(Open service, Predicate<SlotChange> fits, List<SlotChange> into) {
    service.moves.values().stream().filter(fits).forEach(into::add);
    service.moves.values().removeIf(fits);
  }

  private void closeFailures(Open service) {
    if (!service.failures.isEmpty()) {
      closed.accept(new Event(service.failures.get(0).newest(), List.copyOf(service.failures)));
      service.failures.clear();
    }
  }

  private void close(Open service) {
    closeFailures(service);
    List<SlotChange> moves = List.copyOf(service.moves.values());
    if (!moves.isEmpty()) {
      closed.accept(new Event(moves.get(0).newest(), moves));
    }
  }
}
