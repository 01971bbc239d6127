package dev.waggle.manager.core.reading.history;

import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Label;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses the policy messages in a history row: those of {@link PolicyActions}, and statuses. */
public record PolicyRow(HistoryRow row) {

  public String message() {
    return row.facts().message().orElse("");
  }

  public boolean isBy(Label policy) {
    return row.by().filter(policy.key()::equals).isPresent();
  }

  public boolean isByPolicy() {
    return row.by().filter(Label::isKey).isPresent();
  }

  public boolean isOfCron() {
    return Stream.of(
            FrozenText.RUN, FrozenText.NEXT_RUN, FrozenText.NO_NEXT_RUN, FrozenText.RUNS_ONLY)
        .anyMatch(text -> text.begins(message()));
  }

  public boolean beginsRun() {
    return isOfCron() && FrozenText.RUN_BEGAN.ends(message());
  }

  /** Whether a cron job was running. Outside a run, it has only rows about its schedule. */
  public boolean isDuringRun() {
    return !isOfCron() || beginsRun() || FrozenText.UNDER_WAY.ends(message());
  }

  /** Why the last run failed. */
  public Optional<String> failure() {
    return FrozenText.RUN_FAILED.find(message(), 2);
  }

  /** The run that the schedule has skipped, missed or replaced. */
  public Optional<CronState.Past> lostRun() {
    if (!isByPolicy()) {
      return Optional.empty();
    }
    return FrozenText.RUN_LOST
        .findAll(message())
        .reduce((_, newer) -> newer)
        .map(found ->
            new CronState.Past(
                row.at(),
                row.at(),
                CronState.Result.valueOf(found.group(2).toUpperCase(Locale.ROOT)),
                found.group(3)));
  }

  public boolean isSetback() {
    return isByPolicy()
        && (FrozenText.CALLED_OFF.begins(message()) || FrozenText.SETBACK.isIn(message()));
  }

  public boolean beginsMove() {
    return row.isCreation() && row.type().equals("task") && isBy(Label.REBALANCE);
  }

  /** Whether the row records only a volume pin or image clean-up, and the node is not Down. */
  public boolean isPinOrCleanup() {
    return isByPolicy() && !row.facts().state().equals(Optional.of("down"));
  }
}
