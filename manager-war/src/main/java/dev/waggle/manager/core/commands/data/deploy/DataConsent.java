package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.DataHistory;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.StackPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Only a person puts old or empty data into use, or takes data from a service: by its name. */
public final class DataConsent {
  private final Stack before;
  private final DesiredStack wanted;
  private final DataHistory history;
  private final List<String> dropped;
  private final List<LocalData> old;
  private final List<Service> stoppedByReset;
  private final List<DataLoss.Loss> losses;

  /**
   * @param failed the revision that an automatic rollback undoes, whatever its stored state
   */
  public DataConsent(
      Stack before,
      Stack after,
      DesiredStack wanted,
      List<StackPlan.Change> changes,
      Optional<Long> failed) {
    this.before = before;
    this.wanted = wanted;
    DataUse use = new DataUse(before);
    history = use.historyBefore(failed.orElse(Long.MAX_VALUE));
    List<String> wereDropped = before.newest().map(use::dropped).orElse(List.of());
    List<String> droppedByTarget = wanted.target().map(use::dropped).orElse(List.of());
    List<String> nowDropped =
        after.services().stream()
            .map(Service::name)
            .filter(name ->
                droppedByTarget.contains(name)
                    || (wanted.inactive().contains(name)
                        ? wereDropped.contains(name)
                        : wanted.services().stream()
                            .noneMatch(spec -> spec.nameOrEmpty().equals(name))))
            .toList();
    // Somebody has consented to these already, in a revision that is not good yet.
    List<String> inUse = history.oldDataOf(users(before, wereDropped));
    List<LocalData> returning =
        history.oldDataOf(users(after, nowDropped)).stream()
            .filter(data -> !inUse.contains(data))
            .map(LocalData::named)
            .filter(data -> !startsOver(data))
            .toList();
    DataLoss loss = new DataLoss(before, after, wanted, history);
    List<String> leftLast = history.unused().stream().limit(returning.size()).toList();
    boolean missesNothing =
        !returning.isEmpty()
            && returning.stream().map(LocalData::source).allMatch(leftLast::contains)
            && loss.leavesOnlyEmptyData(nowDropped);
    // An empty plan puts nothing into use. So it needs no consent, and gives none to the next one.
    old = changes.isEmpty() || missesNothing ? List.of() : returning;
    dropped = changes.isEmpty() && !returning.isEmpty() ? wereDropped : nowDropped;

    losses =
        changes.isEmpty() || failed.isPresent()
            ? List.of()
            : Stream.concat(
                    loss.all(nowDropped, old.stream().map(LocalData::source).toList()).stream(),
                    new DatabasePasswords(before, after, wanted.dataScan()).losses().stream())
                .toList();
    stoppedByReset =
        changes.stream()
            .filter(StackPlan.Change::startsAfterReset)
            .flatMap(change -> before.service(change.name()).stream())
            .toList();
  }

  private static Map<String, DataHistory.User> users(Stack stack, List<String> dropped) {
    return DataUse.users(stack.services().stream().map(Service::spec).toList(), dropped);
  }

  /** Whether the stack was removed with its data. While it has newer data, empty is no better. */
  private boolean startsOver(LocalData data) {
    if (before.state().hasStack(before.name()) || !wanted.dataScan().isGone(before.state(), data)) {
      return false;
    }
    VolumePins pins = VolumePins.of(before.state());
    return DataHistory.dataOf(history.users()).stream()
        .allMatch(newer -> pins.holder(LocalData.named(newer)).isEmpty());
  }

  /** Returns what the new revision stores. */
  public StackMemory memory() {
    return wanted.memory().withDataHistory(Optional.of(history)).withDropped(Optional.of(dropped));
  }

  /** Returns the values that {@code --use-data} must have. */
  public List<String> names() {
    return Stream.of(
            old.stream().map(NodePins::argument),
            resetNames(),
            losses.stream().map(DataLoss.Loss::name))
        .flatMap(names -> names)
        .distinct()
        .toList();
  }

  private Stream<String> resetNames() {
    return stoppedByReset.stream().flatMap(service -> Stopped.resetData(service.spec()).stream());
  }

  /** They are advice, because the consent decides. */
  public List<Note> warnings() {
    return Stream.concat(oldWarning().stream(), losses.stream().map(loss -> note(loss).asAdvice()))
        .toList();
  }

  private Note note(DataLoss.Loss loss) {
    return DataNotes.of(wanted, loss.service(), Note.Level.WARNING, loss.text());
  }

  private Optional<Note> oldWarning() {
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Note.warning(
                    "this goes back to old data: the stack has left %s for other data. What it has written since is not there"
                        .formatted(oldNames()))
                .asAdvice());
  }

  public Optional<String> refusal(List<String> given) {
    return runningRestore().or(() -> lackingConsent(given));
  }

  /** The start would end it, and serve empty data. A pipeline may name that data by habit. */
  private Optional<String> runningRestore() {
    for (Recovery recovery : Recoveries.all(before.state())) {
      List<String> awaited =
          resetNames()
              .filter(
                  name -> recovery.restoresOf(name).stream().anyMatch(one -> one.step().isActive()))
              .distinct()
              .toList();
      if (!awaited.isEmpty()) {
        return Optional.of(
            "%s %s being restored, so nothing was changed. Try again when \"%s\" has ended"
                .formatted(
                    Words.names(awaited),
                    Words.form(awaited.size(), "is", "are"),
                    DataCommands.recover(recovery.node())));
      }
    }
    return Optional.empty();
  }

  private Optional<String> lackingConsent(List<String> given) {
    if (given.containsAll(names())) {
      return Optional.empty();
    }
    String option = "add --use-data " + String.join(",", names());
    if (old.stream().map(NodePins::argument).allMatch(given::contains)) {
      for (DataLoss.Loss loss : losses) {
        if (!given.contains(loss.name())) {
          return Optional.of(loss.refusal(note(loss).format(), names()));
        }
      }
      Optional<String> recovery = Recoveries.advice(before.state(), stoppedByReset);
      if (recovery.isPresent()) {
        return Optional.of("nothing was changed, because " + recovery.get());
      }
      return Optional.of(
          "a reset has stopped %s, so nothing was changed. Once the data is restored, run \"waggle stack start --stack %s %s\", or %s"
              .formatted(
                  Words.names(stoppedByReset.stream().map(Service::name).toList()),
                  before.name(),
                  String.join(
                      " ",
                      stoppedByReset.stream().map(one -> before.shortName(one.name())).toList()),
                  option));
    }
    return Optional.of(
        "the data in %s is old, so nothing was changed. %s. To go back to that data, %s"
            .formatted(
                oldNames(),
                wanted.target().isPresent()
                    ? "Choose a later revision from \"waggle stack history %s\""
                        .formatted(before.name())
                    : "The files may be outdated, or .env may lack a line such as COMPOSE_FILE",
                option));
  }

  private String oldNames() {
    return Printable.line(Words.names(old.stream().map(LocalData::kindAndName).toList()));
  }
}
