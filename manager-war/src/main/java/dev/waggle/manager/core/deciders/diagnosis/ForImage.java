package dev.waggle.manager.core.deciders.diagnosis;

import dev.waggle.manager.core.deciders.update.WaitMessage;
import java.util.Optional;

/** An update waits for a node's pull. Only the leader knows that, so it is read from the status. */
record ForImage(Diagnosis diagnosis) implements Wait {
  static Optional<Wait> of(Diagnosis diagnosis) {
    return WaitMessage.namesImage(diagnosis.service())
        ? Optional.of(new ForImage(diagnosis))
        : Optional.empty();
  }

  @Override
  public Optional<String> sentence() {
    return Optional.empty();
  }

  @Override
  public Optional<String> rolloutText() {
    return diagnosis.hasPendingSpec() ? Optional.of(diagnosis.updateMessage()) : Optional.empty();
  }

  @Override
  public boolean failsRollout() {
    return WaitMessage.namesFailedPull(diagnosis.service());
  }
}
