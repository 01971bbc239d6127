package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.model.policy.LabelFault;
import dev.waggle.model.validation.Violation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Converts a spec's validation errors to rejections. */
public final class SpecFaults {
  private SpecFaults() {}

  /**
   * Rejects an invalid spec before the request is queued for the leader.
   *
   * @throws RejectedException with the fault, if there is one
   */
  public static void throwIfPresent(Optional<Violation> fault) {
    fault.ifPresent(found -> {
      throw new RejectedException(rejection(found));
    });
  }

  /** Maps a violation to the status and message prefix that Docker uses for it. */
  public static Rejection rejection(Violation fault) {
    return switch (fault.kind()) {
      case BAD_PARAMETER -> Rejection.badParameter(fault.text());
      case INVALID_ARGUMENT -> Rejection.invalidArgument(fault.text());
      case PERMISSION_DENIED -> new Rejection.ByStore(StoreCode.PERMISSION_DENIED, fault.text());
      case UNIMPLEMENTED -> new Rejection.ByStore(StoreCode.UNIMPLEMENTED, fault.text());
      case UNKNOWN -> new Rejection.ByStore(StoreCode.UNKNOWN, fault.text());
    };
  }

  public static Rejection rejection(LabelFault fault) {
    return Rejection.invalidArgument(fault.text());
  }

  /** Refuses the first invalid label that is new. Older versions stored labels unchecked. */
  public static Optional<Rejection> newLabelFault(
      List<LabelFault> sent, Supplier<List<LabelFault>> stored) {
    Set<LabelFault> existing = sent.isEmpty() ? Set.of() : Set.copyOf(stored.get());
    return sent.stream()
        .filter(fault -> !existing.contains(fault))
        .findFirst()
        .map(SpecFaults::rejection);
  }
}
