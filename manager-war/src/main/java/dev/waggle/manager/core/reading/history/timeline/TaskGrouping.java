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
final class TaskGrouping {
  private static final Duration MAX_CAUSE_GAP = Duration.ofMinutes(2);
  private static final Duration MAX_NODE_GAP = Duration.ofSeconds(10);

  /** One service's slot changes whose cause has not been found yet. */
  private static final class Unattributed {
    private final Map<String, SlotChange> changes = new LinkedHashMap<>();

    /** Failures, each followed by what became of its slot. */
    private final List<SlotChange> failures = new ArrayList<>();

    private final Set<String> failed = new HashSet<>();
    private Instant oldest = Instant.MAX;
  }

  /** By service, the one that has been quiet longest first. */
  private final Map<String, Unattributed> open = new LinkedHashMap<>();

  private final Consumer<Event> sink;

  TaskGrouping(Consumer<Event> sink) {
    this.sink = sink;
  }

  /** Whether ending the page here would separate task rows from their cause. */
  boolean isOpen() {
    return !open.isEmpty();
  }

  /** Closes the changes that are too recent to have a cause at or before this time. */
  void rewindTo(Instant time) {
    for (Iterator<Unattributed> all = open.values().iterator(); all.hasNext(); ) {
      Unattributed service = all.next();
      if (Duration.between(time, service.oldest).compareTo(MAX_CAUSE_GAP) <= 0) {
        return;
      }
      close(service);
      all.remove();
    }
  }

  /** Adds one log entry's rows. Tasks go first: a removal is logged after its effects. */
  void add(List<HistoryRow> entry) {
    entry.stream()
        .filter(row -> row.type().equals("task"))
        .map(TaskRow::new)
        .forEach(this::addTask);
    // Replacing a secret or config also creates one of that name, which gets no event of its own.
    Set<String> replaced =
        entry.stream()
            .filter(ChangedPart::isReplacement)
            .map(TaskGrouping::name)
            .collect(Collectors.toSet());
    for (HistoryRow row : entry) {
      if (!row.type().equals("task") && !(row.isCreation() && replaced.contains(name(row)))) {
        open.values().forEach(this::closeFailures);
        sink.accept(new Event(row, causedBy(row)));
        open.values().removeIf(service -> service.changes.isEmpty());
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

  private void addTask(TaskRow task) {
    HistoryRow row = task.row();
    if (row.isRemoval() && task.state().isTerminal()) {
      return; // only its record is deleted
    }
    String id = row.facts().serviceId().orElse("");
    Unattributed service = Optional.ofNullable(open.remove(id)).orElseGet(Unattributed::new);
    open.put(id, service);
    service.oldest = row.at();
    Optional<SlotChange> later = Optional.ofNullable(service.changes.get(SlotChange.slotKey(row)));
    if (new PolicyRow(row).beginsMove()) {
      service.changes.remove(SlotChange.slotKey(row));
      sink.accept(new Event(row, later.stream().toList()));
    } else if (task.hasFailed()) {
      if (service.failed.add(row.id())) {
        service.failures.add(new SlotChange(task));
        service.changes.remove(SlotChange.slotKey(row));
        later.ifPresent(service.failures::add);
      }
    } else if (service.failed.contains(row.id())) {
      return; // the start of a task whose failure is already listed
    } else if (later.isPresent()) {
      later.get().add(task);
    } else {
      service.changes.put(SlotChange.slotKey(row), new SlotChange(task));
    }
  }

  private List<SlotChange> causedBy(HistoryRow row) {
    List<SlotChange> caused = new ArrayList<>();
    Unattributed own = open.get(row.id());
    PolicyRow policy = new PolicyRow(row);
    if (row.type().equals("node") && !policy.isPinOrCleanup()) {
      Instant latest = row.at().plus(MAX_NODE_GAP);
      open.values()
          .forEach(service ->
              drainMatching(
                  service,
                  change -> change.touches(row.id()) && !change.began().isAfter(latest),
                  caused));
    } else if (own != null
        && (row.isCreation()
            || row.isRemoval()
            || row.facts().changed().isPresent()
            || policy.beginsRun())) {
      drainMatching(own, _ -> true, caused);
    }
    return caused;
  }

  private static void drainMatching(
      Unattributed service, Predicate<SlotChange> fits, List<SlotChange> into) {
    service.changes.values().stream().filter(fits).forEach(into::add);
    service.changes.values().removeIf(fits);
  }

  private void closeFailures(Unattributed service) {
    if (!service.failures.isEmpty()) {
      sink.accept(new Event(service.failures.getFirst().newest(), List.copyOf(service.failures)));
      service.failures.clear();
    }
  }

  private void close(Unattributed service) {
    closeFailures(service);
    List<SlotChange> changes = List.copyOf(service.changes.values());
    if (!changes.isEmpty()) {
      sink.accept(new Event(changes.getFirst().newest(), changes));
    }
  }
}
