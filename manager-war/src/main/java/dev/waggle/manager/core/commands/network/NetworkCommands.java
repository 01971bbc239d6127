package dev.waggle.manager.core.commands.network;

import dev.waggle.manager.core.rules.network.DefaultEncryption;
import dev.waggle.manager.core.rules.network.NetworkSpecs;
import dev.waggle.manager.core.rules.network.NewNetworks;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.network.NetworkSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** API commands that create and remove the swarm's networks. */
public final class NetworkCommands {

  private NetworkCommands() {}

  /**
   * Creates a network. The allocator assigns its subnet and VNI afterwards.
   *
   * @throws RejectedException if the spec is invalid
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
        .orElseGet(
            () -> NewNetworks.add(draft, DefaultEncryption.applied(draft.state(), spec), context));
  }

  private static Optional<Rejection> nameTaken(List<Network> others, NetworkSpec spec) {
    return others.stream()
        .map(Network::name)
        .filter(spec.nameOrEmpty()::equalsIgnoreCase)
        .findFirst()
        .map(NetworkCommands::nameTaken);
  }

  public static Rejection nameTaken(String name) {
    return new Rejection.ByEngine(
        Rejection.EngineKind.CONFLICT, "network with name " + name + " already exists");
  }

  private static Optional<Rejection> secondIngress(List<Network> others, NetworkSpec spec) {
    return others.stream()
        .filter(other -> spec.isIngress() && other.spec().isIngress())
        .min(Comparator.comparing(Overlay::isExtension))
        .map(other ->
            new Rejection.ByStore(
                Rejection.StoreCode.ALREADY_EXISTS,
                "ingress network (" + other.id() + ") is already present"));
  }

  /**
   * Removes a network that nothing uses.
   *
   * @param id the full id; the gate has already resolved names and prefixes
   */
  public static Command<NetworkId> remove(String id) {
    return Command.of(
        NetworkId::new,
        (draft, _) ->
            Optional.of(id)
                .filter(Ids::isWellFormed)
                .map(NetworkId::new)
                .flatMap(draft.state().networks()::get)
                .map(network -> remove(draft, network))
                .orElseGet(() -> Verdict.refused(Rejection.notFound("network", id))));
  }

  private static Verdict<NetworkId> remove(Draft draft, Network network) {
    Optional<String> inUseReason = new NetworkUsers(draft.state()).whyInUse(network);
    if (inUseReason.isPresent()) {
      return Verdict.refused(Rejection.failedPrecondition(inUseReason.get()));
    }
    if (draft.state().allocations().ingress().equals(Optional.of(network))) {
      draft.state().allocations().ingressNetworks().skip(1).toList().forEach(draft::remove);
    }
    draft.remove(network);
    return Verdict.accepted(network.id());
  }

  /**
   * Removes unused networks, never ingress, and returns their names.
   *
   * @param filter chooses by the time of creation and the labels
   */
  public static Command<List<String>> prune(BiPredicate<Instant, Map<String, String>> filter) {
    return (draft, _) -> {
      NetworkUsers users = new NetworkUsers(draft.state());
      List<Network> unused =
          draft.state().networks().stream()
              .filter(network -> !network.spec().isIngress() && users.whyInUse(network).isEmpty())
              .filter(network -> filter.test(network.createdAt(), network.spec().labelsOrEmpty()))
              .toList();
      unused.forEach(draft::remove);
      return Verdict.accepted(unused.stream().map(Network::name).toList());
    };
  }
}
