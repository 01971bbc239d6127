package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.ReleaseRules;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.Optional;

/** Takes a service whose update has failed back to the last release that worked. */
public final class AutoRollback {
  private AutoRollback() {}

  /**
   * Starts the rollback. If no release is known to have worked, it restores the previous spec.
   *
   * @param failing the service, with the failure in its update status
   * @param failed the task that failed the update; empty if a dependency did
   * @return empty if it has started, else the text to append to the status of the paused update
   */
  public static Optional<String> attempt(
      Draft draft, DecisionContext context, Service failing, Optional<Task> failed) {
    Service service = ReleaseRules.withRollbackTarget(draft.state(), failing, context);
    if (service.previousSpec().isEmpty()) {
      return Optional.of("");
    }
    Optional<String> auth =
        failed
            .map(task -> RegistryLogin.forPreviousAfter(task, service))
            .orElseGet(() -> RegistryLogin.forPrevious(service));
    return SpecWrite.ofPrevious(Cause.AUTO_ROLLBACK, draft, context, service, auth)
        .store()
        .refusal()
        .map(refusal -> ", and it cannot be rolled back: " + refusal.reason());
  }
}
