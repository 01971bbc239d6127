package dev.waggle.manager.core.deciders.diagnosis;

import dev.waggle.manager.core.deciders.update.SpecProof;
import java.util.Optional;

/** An update waits until the first task of its spec has shown that the spec works. */
record ForHealthCheck(Diagnosis diagnosis, String text) implements Wait {
  static Optional<Wait> of(Diagnosis diagnosis) {
    return diagnosis.hasPendingSpec() || diagnosis.isUpdating()
        ? SpecProof.waitReason(diagnosis.state(), diagnosis.service())
            .map(text -> new ForHealthCheck(diagnosis, text))
        : Optional.empty();
  }

  @Override
  public Optional<String> sentence() {
    return Optional.empty();
  }

  @Override
  public Optional<String> rolloutText() {
    return diagnosis.hasPendingSpec() ? Optional.of(text) : Optional.empty();
  }

  @Override
  public Optional<String> progressText() {
    return diagnosis.isUpdating() ? Optional.of(text) : Optional.empty();
  }
}
