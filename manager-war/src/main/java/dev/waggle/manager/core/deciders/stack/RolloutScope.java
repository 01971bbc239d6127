package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Baseline;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.StackStatus.Part;
import java.util.List;
import java.util.Optional;

/**
 * What a stack's newest revision answers for: the services that its command has changed or started,
 * and those that differ from the last good revision. So a deploy excuses no failed one before it.
 */
public record RolloutScope(Stack stack) {
  public static RolloutScope of(Stack stack) {
    return new RolloutScope(stack);
  }

  public boolean isChanged(String service) {
    return baseline().filter(one -> one.changed().contains(service)).isPresent()
        || differsFromGood(service);
  }

  /** Also true of a service that no earlier good revision has. */
  public boolean differsFromGood(String service) {
    return differ(goodSpec(service), stack.newest().flatMap(newest -> newest.specOf(service)));
  }

  static boolean differ(Optional<ServiceSpec> old, Optional<ServiceSpec> next) {
    return old.isEmpty()
        || next.isEmpty()
        || (!old.equals(next) && !StackFields.coarse(old.get(), next.get()).isEmpty());
  }

  /** Returns the services that the revision gives a spec that has not worked before. */
  public List<String> released() {
    return stack.newest().stream()
        .flatMap(StackReport::awaitedServices)
        .filter(this::differsFromGood)
        .toList();
  }

  /**
   * Returns the spec in the last good revision before the newest. One that has left the service out
   * proves nothing about it. What Docker's client had deployed counts, whatever its state.
   */
  public Optional<ServiceSpec> goodSpec(String service) {
    return stack.revisions().stream()
        .skip(1)
        .filter(one -> !one.leftOver().contains(service))
        .filter(one ->
            one.hasWorked()
                || (one.number() == 1 && one.summary().origin() == RevisionSummary.Origin.FOUND))
        .findFirst()
        .flatMap(good -> good.specOf(service));
  }

  /** A revision that is good waits for nothing. One of an older manager waits for all. */
  public boolean awaits(String service) {
    return stack.newest().filter(StackRevision::hasConverged).isEmpty()
        && !leavesStopped(service)
        && (baseline().isEmpty() || isChanged(service));
  }

  /** Whether the service's new spec runs only after a person's start. */
  boolean leavesStopped(String service) {
    return baseline().flatMap(Baseline::stopped).orElse(List.of()).contains(service);
  }

  boolean awaits(Part part) {
    return awaits(part.name()) && !lacksOnlyMissingReplicas(part);
  }

  private boolean lacksOnlyMissingReplicas(Part part) {
    long missing = baseline().map(one -> one.missing().getOrDefault(part.name(), 0L)).orElse(0L);
    return part.has(Reason.NODE_AWAY)
        && stack
            .service(part.name())
            .filter(service -> new Diagnosis(stack.state(), service).awayReplicas() <= missing)
            .isPresent();
  }

  private Optional<Baseline> baseline() {
    return stack.newest().flatMap(StackRevision::baseline);
  }
}
