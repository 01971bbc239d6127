package dev.waggle.manager.core.network;

import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.decision.Features;
import dev.waggle.manager.core.decision.Verdict;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.meta.Version;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.network.NetworkSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** What clients do to the swarm's networks. */
public final class NetworkCommands {
  /** Users' networks in one swarm. A gate holds the list of all in memory to merge it. */
  static final int MOST = 1_000;

  private NetworkCommands() {}

  /**
   * Stores a network with its spec alone; the allocator gives it the rest.
   *
   * @throws RejectedException when the spec is faulty
   */
  public static Command<NetworkId> create(NetworkSpec spec) {
    NetworkSpecs.check(spec);
    return Command.of(NetworkId::new, (draft, context) -> create(draft, spec, context));
  }

  private static Verdict<NetworkId> create(Draft draft, NetworkSpec spec, DecisionContext context) {
    List<Network> others = draft.state().networks().stream().toList();
    return nameTaken(others, spec)
        .or(() -> secondIngress(others, spec))
        .map(Verdict::<NetworkId>refused)
        .orElseGet(() -> add(draft, spec, context));
  }

  /** Stores a network whose name is free. */
  static Verdict<NetworkId> add(Draft draft, NetworkSpec spec, DecisionContext context) {
    List<Network> others = draft.state().networks().stream().toList();
    Optional<Rejection> refusal =
        subnetTaken(others, spec)
            .or(
                () ->
                    PoolSpecs.ipv6Holder(draft.state(), spec)
                        .filter(any -> !NetworkSpecs.hasHostDriver(spec))
                        .map(NetworkCommands::overlap))
            .or(() -> vxlanIdTaken(others, spec))
            .or(() -> full(others));
    if (refusal.isEmpty() && NetworkSpecs.needsPools(spec)) {
      refusal = Features.require(draft, context, Feature.NETWORK_POOLS);
    }
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    NetworkId id = new NetworkId(context.freshId());
    Instant now = context.wallClock();
    draft.put(new Network(id, Version.NONE, now, now, spec, Optional.empty(), Optional.empty()));
    return Verdict.accepted(id);
  }

  private static Optional<Rejection> nameTaken(List<Network> others, NetworkSpec spec) {
    return others.stream()
        .map(Network::name)
        .filter(spec.nameOrEmpty()::equalsIgnoreCase)
        .findFirst()
        .map(NetworkCommands::nameTaken);
  }

  /** Docker's refusal of a second network with this name. */
  public static Rejection nameTaken(String name) {
    return new Rejection.ByEngine(
        Rejection.EngineKind.CONFLICT, "network with name " + name + " already exists");
  }

  private static Optional<Rejection> secondIngress(List<Network> others, NetworkSpec spec) {
    return others.stream()
        .filter(other -> spec.isIngress() && other.spec().isIngress())
        .min(Comparator.comparing(Overlay::isExtension))
        .map(
            other ->
                new Rejection.ByStore(
                    Rejection.StoreCode.ALREADY_EXISTS,
                    "ingress network (" + other.id() + ") is already present"));
  }

  /** A network of the same round is not allocated yet, so what its spec asks for counts. */
  private static Optional<Rejection> subnetTaken(List<Network> others, NetworkSpec spec) {
    Optional<Subnet> asked = NetworkSpecs.claimed(spec);
    String span =
        OverlayPools.of(spec.ipamOptions()).ipv4().size() > 1
            ? ", and these subnets take all of %s: choose neighbours"
                .formatted(asked.map(Subnet::toString).orElse(""))
            : "";
    for (Network other : others) {
      Optional<Subnet> held =
          NetworkSpecs.subnet(other.ipamOptions()).or(() -> NetworkSpecs.claimed(other.spec()));
      if (asked.isPresent() && held.isPresent() && held.get().overlaps(asked.get())) {
        return Optional.of(overlap("network " + other.name() + " has " + held.get() + span));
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
    Optional<String> asked = NetworkSpecs.vxlanId(spec.driverConfiguration());
    for (Network other : others) {
      if (asked.isPresent()
          && asked.equals(
              NetworkSpecs.vxlanId(other.driverState().or(other.spec()::driverConfiguration)))) {
        return Optional.of(
            new Rejection.ByEngine(
                Rejection.EngineKind.CONFLICT,
                "vxlan id " + asked.get() + " is in use by network " + other.name()));
      }
    }
    return Optional.empty();
  }

  private static Optional<Rejection> full(List<Network> others) {
    return others.stream().filter(other -> !PredefinedNetworks.isPredefined(other)).count() < MOST
        ? Optional.empty()
        : Optional.of(
            new Rejection.ByStore(
                Rejection.StoreCode.RESOURCE_EXHAUSTED,
                "a swarm has at most "
                    + MOST
                    + " networks: remove unused ones with docker network prune"));
  }

  /**
   * Removes a network that nothing uses.
   *
   * @param id the whole one: the gate has found out which network the client means
   */
  public static Command<NetworkId> remove(String id) {
    return Command.of(
        NetworkId::new,
        (draft, context) ->
            Optional.of(id)
                .filter(Ids::isWellFormed)
                .map(NetworkId::new)
                .flatMap(draft.state().networks()::get)
                .map(network -> remove(draft, network))
                .orElseGet(() -> Verdict.refused(Rejection.notFound("network", id))));
  }

  private static Verdict<NetworkId> remove(Draft draft, Network network) {
    Optional<String> needed = new NetworkUsers(draft.state()).whyNeeded(network);
    if (needed.isPresent()) {
      return Verdict.refused(Rejection.failedPrecondition(needed.get()));
    }
    if (draft.state().holdings().ingress().equals(Optional.of(network))) {
      draft.state().holdings().ingressNetworks().skip(1).toList().forEach(draft::remove);
    }
    draft.remove(network);
    return Verdict.accepted(network.id());
  }

  /**
   * Removes unused networks, never ingress, and answers their names.
   *
   * @param filter chooses by the time of creation and the labels
   */
  public static Command<List<String>> prune(BiPredicate<Instant, Map<String, String>> filter) {
    return (draft, context) -> {
      NetworkUsers users = new NetworkUsers(draft.state());
      List<Network> unused =
          draft.state().networks().stream()
              .filter(network -> !network.spec().isIngress() && users.whyNeeded(network).isEmpty())
              .filter(network -> filter.test(network.createdAt(), network.spec().labelsOrEmpty()))
              .toList();
      unused.forEach(draft::remove);
      return Verdict.accepted(unused.stream().map(Network::name).toList());
    };
  }
}
