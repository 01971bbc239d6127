package dev.waggle.manager.core.reading.history;

import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Label;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the policy messages in a history row: those of {@link PolicyActs}, and statuses. */
public record PolicyRow(HistoryRow row) {
  /** Status prefix of a service or task that waits for a dependency, whose name follows. */
  public static final String WAITS = "waits for ";

  /** Prefix of a node's message about a move of its data. */
  public static final String MOVE = "the move of ";

  private static final Pattern OF_CRON = Pattern.compile("the run of |(no )?next run|runs only ");
  private static final Pattern BEGAN = Pattern.compile("the run of \\S+ \\S+ \\S+ began$");
  private static final Pattern FAILED = Pattern.compile("the run of \\S+ \\S+ \\S+ failed: (.*)");
  private static final Pattern LOST =
      Pattern.compile("the run of \\S+ \\S+ \\S+ was (skipped|missed|replaced): ([^;]*)");
  private static final Pattern SETBACK =
      Pattern.compile("^called off | (failed|was skipped|was missed): ");

  public static boolean isWait(String status) {
    return status.startsWith(WAITS);
  }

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
    return OF_CRON.matcher(message()).lookingAt();
  }

  public boolean beginsRun() {
    return isOfCron() && BEGAN.matcher(message()).find();
  }

  /** Whether a cron job was running. Outside a run, it has only rows about its schedule. */
  public boolean isDuringRun() {
    return !isOfCron() || beginsRun() || message().endsWith(" under way");
  }

  /** Why the last run failed. */
  public Optional<String> failure() {
    return FAILED.matcher(message()).results().findFirst().map(found -> found.group(1));
  }

  /** The run that the schedule has skipped, missed or replaced. */
  public Optional<CronState.Past> lostRun() {
    return LOST.matcher(message())
        .results()
        .reduce((older, newer) -> newer)
        .filter(any -> isByPolicy())
        .map(
            found ->
                new CronState.Past(
                    row.at(),
                    row.at(),
                    CronState.Result.valueOf(found.group(1).toUpperCase(Locale.ROOT)),
                    found.group(2)));
  }

  public boolean isSetback() {
    return isByPolicy() && SETBACK.matcher(message()).find();
  }

  public boolean beginsMove() {
    return row.isCreation() && row.type().equals("task") && isBy(Label.REBALANCE);
  }

  /** Whether the row records only a volume pin or image clean-up, and the node is not Down. */
  public boolean isPinOrCleanup() {
    return isByPolicy() && !row.facts().state().equals(Optional.of("down"));
  }
}
