package dev.waggle.manager.core.rules.network;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.network.NetworkSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Stores a new network, for a client or for the allocator that extends ingress. */
public final class NewNetworks {
  /** The most user networks. The API proxy buffers their list to merge it with the engine's. */
  public static final int MAX = 1_000;

  private NewNetworks() {}

  /** Stores a network whose name is free. */
  public static Verdict<NetworkId> add(Draft draft, NetworkSpec spec, DecisionContext context) {
    List<Network> others = draft.state().networks().stream().toList();
    Optional<Rejection> refusal =
        subnetTaken(others, spec)
            .or(() ->
                NetworkSpecs.hasHostDriver(spec)
                    ? Optional.empty()
                    : PoolSpecs.ipv6Holder(draft.state(), spec).map(NewNetworks::overlap))
            .or(() -> vxlanIdTaken(others, spec))
            .or(() -> overLimit(others));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    NetworkId id = new NetworkId(context.freshId());
    Instant now = context.wallClock();
    draft.put(new Network(id, Version.NONE, now, now, spec, Optional.empty(), Optional.empty()));
    return Verdict.accepted(id);
  }

  /** Checks for overlap. A network created in this round is unallocated, so its spec is used. */
  private static Optional<Rejection> subnetTaken(List<Network> others, NetworkSpec spec) {
    Optional<Subnet> requested = NetworkSpecs.reservedRange(spec);
    String spanNote =
        OverlayPools.of(spec.ipamOptions()).ipv4().size() > 1
            ? ", and these subnets take all of %s: choose neighbours"
                .formatted(requested.map(Subnet::toString).orElse(""))
            : "";
    for (Network other : others) {
      Optional<Subnet> existing =
          NetworkSpecs.subnet(other.ipamOptions())
              .or(() -> NetworkSpecs.reservedRange(other.spec()));
      if (requested.isPresent()
          && existing.isPresent()
          && existing.get().overlaps(requested.get())) {
        return Optional.of(
            overlap("network " + other.name() + " has " + existing.get() + spanNote));
      }
    }
    return Optional.empty();
  }

  private static Rejection overlap(String holder) {
    return new Rejection.ByEngine(
        Rejection.EngineKind.FORBIDDEN,
        "Pool overlaps with other one on this address space: " + holder);
  }

  private static Optional<Rejection> vxlanIdTaken(List<Network> others, NetworkSpec spec) {
    Optional<String> requested = NetworkSpecs.vxlanId(spec.driverConfiguration());
    for (Network other : others) {
      if (requested.isPresent()
          && requested.equals(
              NetworkSpecs.vxlanId(other.driverState().or(other.spec()::driverConfiguration)))) {
        return Optional.of(
            new Rejection.ByEngine(
                Rejection.EngineKind.CONFLICT,
                "vxlan id " + requested.get() + " is in use by network " + other.name()));
      }
    }
    return Optional.empty();
  }

  private static Optional<Rejection> overLimit(List<Network> others) {
    return others.stream().filter(other -> !PredefinedNetworks.isPredefined(other)).count() < MAX
        ? Optional.empty()
        : Optional.of(
            new Rejection.ByStore(
                Rejection.StoreCode.RESOURCE_EXHAUSTED,
                "a swarm has at most "
                    + MAX
                    + " networks: remove unused ones with docker network prune"));
  }
}
