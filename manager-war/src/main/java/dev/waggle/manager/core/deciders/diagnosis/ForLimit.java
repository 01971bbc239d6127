package dev.waggle.manager.core.deciders.diagnosis;

import dev.waggle.manager.core.deciders.update.UpdateLimit;
import dev.waggle.manager.core.state.slot.Unavailability;
import java.util.Optional;

/** An update waits because of {@code max-unavailable}, and a missing replica waits for a node. */
record ForLimit(Unavailability limit) implements Wait {
  static Optional<Wait> of(Diagnosis diagnosis) {
    return UpdateLimit.stalled(diagnosis.state(), diagnosis.service()).map(ForLimit::new);
  }

  @Override
  public Optional<String> sentence() {
    return Optional.empty();
  }

  @Override
  public Optional<String> rolloutText() {
    return Optional.of("the update waits, because " + limit.text());
  }

  @Override
  public boolean precedesTasks() {
    return true;
  }
}
