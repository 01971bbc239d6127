package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.reading.history.PolicyRow;
import dev.waggle.manager.core.reading.history.TaskRow;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.PolicyState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reconstructs the part of a service's earlier policy state that its health depends on. */
final class PastPolicies {
  private PastPolicies() {}

  static Optional<PolicyState> of(Service current, Trace trace) {
    Optional<PolicyRow> pastRow = trace.pastRow().map(PolicyRow::new);
    boolean scheduled =
        pastRow.filter(PolicyRow::isOfCron).isPresent()
            || (current.cron().isPresent() && !trace.otherParts().contains("labels"));
    return scheduled || current.policies().pinned()
        ? Optional.of(
            PolicyState.initial(0)
                .withPolicies(current.policies())
                .withCron(scheduled ? Optional.of(cron(pastRow)) : Optional.empty()))
        : Optional.empty();
  }

  private static CronState cron(Optional<PolicyRow> pastRow) {
    Instant at = pastRow.map(last -> last.row().at()).orElse(Instant.EPOCH);
    return CronState.of(
        at,
        pastRow
            .filter(PolicyRow::isDuringRun)
            .map(_ -> new CronState.Run(at, false, List.of(), false)),
        pastRow
            .flatMap(PolicyRow::failure)
            .map(why -> new CronState.Past(at, at, CronState.Result.FAILED, why))
            .or(() -> pastRow.flatMap(PolicyRow::lostRun))
            .stream()
            .toList());
  }

  /** Compares times, because neither a task's row nor its desired state tells its cron run. */
  static boolean isOfEarlierRun(Service job, TaskRow task) {
    return task.state().isTerminal()
        && job.cron()
            .filter(cron -> task.row().isRemoval() || task.row().at().isBefore(cron.countedTo()))
            .isPresent();
  }
}
