package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.model.validation.Violation;
import java.util.Optional;

/** Validates and normalizes a client's service spec. */
final class SpecCheck {
  private SpecCheck() {}

  /**
   * Returns the normalized spec. Its name may be empty if one will be generated.
   *
   * @throws RejectedException for the first violation
   */
  static ServiceSpec validate(ServiceSpec sent, boolean nameIsOptional) {
    SpecFaults.throwIfPresent(SpecValidator.service(sent));
    if (!nameIsOptional && sent.nameOrEmpty().isEmpty()) {
      SpecFaults.throwIfPresent(
          Optional.of(
              new Violation(Violation.Kind.INVALID_ARGUMENT, "meta: name must be provided")));
    }
    return SpecNormalizer.service(sent, () -> "");
  }
}
