package dev.waggle.manager.core.commands.payload;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.spec.PayloadSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks shared by secrets and configs, with Docker's error messages. */
final class PayloadRules {
  /** Size limit for all secrets and configs together: every manager keeps them in memory. */
  static final long MAX_BYTES = 32L * 1024 * 1024;

  private PayloadRules() {}

  static Rejection nameTaken(String kind, String name) {
    return new Rejection.ByStore(StoreCode.ALREADY_EXISTS, kind + " " + name + " already exists");
  }

  /** Returns a rejection if {@code addedBytes} additional bytes would exceed the limit. */
  static Optional<Rejection> overSizeLimit(ClusterState state, long addedBytes) {
    return state.payloadBytes() + addedBytes > MAX_BYTES
        ? Optional.of(
            new Rejection.ByStore(
                StoreCode.RESOURCE_EXHAUSTED,
                "all secrets and configs together must not take more than " + MAX_BYTES + " bytes"))
        : Optional.empty();
  }

  static Optional<Rejection> inUse(String kind, String name, List<Service> services) {
    String names = services.stream().map(Service::name).collect(Collectors.joining(", "));
    return services.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Rejection.invalidArgument(
                kind
                    + " '"
                    + name
                    + "' is in use by the following "
                    + Words.plural(services.size(), "service")
                    + ": "
                    + names));
  }

  /** Rejects a change of the name or data. Empty data counts as unchanged. */
  static Optional<Rejection> notOnlyLabels(PayloadSpec stored, PayloadSpec sent) {
    return !stored.nameOrEmpty().equals(sent.nameOrEmpty()) || hasOtherData(stored, sent)
        ? Optional.of(Rejection.invalidArgument("only updates to Labels are allowed"))
        : Optional.empty();
  }

  static boolean hasOtherData(PayloadSpec stored, PayloadSpec sent) {
    return sent.data().filter(bytes -> bytes.size() > 0).isPresent()
        && !stored.data().equals(sent.data());
  }

  static boolean hasOtherDriver(PayloadSpec stored, PayloadSpec sent) {
    return sent.driverName().isPresent() && !stored.driverName().equals(sent.driverName());
  }

  static Optional<Rejection> outOfSequence(Draft draft, StoredObject stored, long version) {
    return draft.isCurrent(stored, version)
        ? Optional.empty()
        : Optional.of(Rejection.outOfSequence());
  }
}
