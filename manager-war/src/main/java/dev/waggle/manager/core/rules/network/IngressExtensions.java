package dev.waggle.manager.core.rules.network;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.protocol.Paths;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Enlarges ingress by adding extension networks. An engine cannot resize a network that has running
 * containers, so the first ingress network keeps its subnet and endpoints.
 */
public final class IngressExtensions {
  /** The remedy shown when ingress has no free address. */
  public static final String ADVICE =
      "enlarge ingress, which disturbs no service: curl --unix-socket \"${DOCKER_HOST#unix://}\" -X POST http://x"
          + Paths.ENLARGE_INGRESS;

  /** Each extension costs every node a bridge and its rules. */
  static final int MAX_EXTENSIONS = 16;

  private IngressExtensions() {}

  /**
   * A request to enlarge ingress.
   *
   * @param subnet empty to take a subnet from the swarm's address pools
   */
  public record Enlargement(Optional<String> subnet) {}

  /** The network that was added. */
  public record Extension(String id, String name) {}

  /** Adds an extension network. The allocator assigns its subnet. */
  public static Command<Extension> enlarge(Enlargement request) {
    return (draft, context) -> {
      Optional<Network> primary = draft.state().allocations().ingress();
      if (primary.isEmpty()) {
        return Verdict.refused(
            Rejection.failedPrecondition(
                "no ingress network is present: create one with \"docker network create --driver"
                    + " overlay --ingress ingress\""));
      }
      // Drop extensions that got no subnet: they would wait forever, and users cannot remove them
      // while ingress is in use.
      List<Network> unallocated =
          draft
              .state()
              .allocations()
              .ingressNetworks()
              .filter(network -> Overlay.isExtension(network) && network.driverState().isEmpty())
              .toList();
      unallocated.forEach(draft::remove);
      NetworkSpec spec = spec(draft.state(), primary.get(), request.subnet());
      NetworkSpecs.check(spec);
      Optional<Rejection> refusal = refusal(draft.state());
      return refusal.isPresent()
          ? Verdict.refused(refusal.get())
          : NewNetworks.add(draft, spec, context)
              .then(id -> Verdict.accepted(new Extension(id.value(), spec.nameOrEmpty())));
    };
  }

  /** Whether ingress may grow automatically now. Never if the user chose its subnet. */
  public static boolean mayGrow(ClusterState state) {
    return state
            .allocations()
            .ingress()
            .filter(primary -> NetworkSpecs.subnet(primary.spec().ipamOptions()).isEmpty())
            .isPresent()
        && state.allocations().ingressNetworks().allMatch(one -> one.driverState().isPresent())
        && refusal(state).isEmpty();
  }

  /** Adds an extension for the allocator. If that fails, waiting tasks show {@link #ADVICE}. */
  public static void grow(Draft draft, DecisionContext context) {
    Network primary = draft.state().allocations().ingress().orElseThrow();
    NewNetworks.add(draft, spec(draft.state(), primary, Optional.empty()), context);
  }

  private static Optional<Rejection> refusal(ClusterState state) {
    return state.allocations().ingressNetworks().count() > MAX_EXTENSIONS
        ? Optional.of(
            Rejection.failedPrecondition(
                "ingress has at most "
                    + MAX_EXTENSIONS
                    + " extensions: close all published ports, and recreate it with a larger"
                    + " --subnet"))
        : Optional.empty();
  }

  /** Builds an extension's spec with the first ingress network's options, such as encryption. */
  private static NetworkSpec spec(ClusterState state, Network primary, Optional<String> subnet) {
    Map<String, String> options = new TreeMap<>(Overlay.optionsOf(primary));
    options.remove(Overlay.VNI);
    String name =
        IntStream.iterate(2, number -> number + 1)
            .mapToObj(number -> primary.name() + "-" + number)
            .filter(candidate ->
                state.networks().stream().map(Network::name).noneMatch(candidate::equalsIgnoreCase))
            .findFirst()
            .orElseThrow();
    Optional<List<IpamConfig>> pools =
        subnet.map(cidr ->
            List.of(
                new IpamConfig(Optional.of(cidr), Optional.empty(), Optional.empty(), Extra.NONE)));
    return primary
        .spec()
        .withName(Optional.of(name))
        .withIpv6Enabled(primary.spec().asksForIpv6() ? Optional.of(true) : Optional.empty())
        .withLabels(Optional.of(Map.of(OverlayLabels.EXTENSION, "true")))
        .withDriverConfiguration(
            Optional.of(
                new Driver(Optional.of(OverlayLabels.DRIVER), Optional.of(options), Extra.NONE)))
        .withIpamOptions(Optional.of(new IpamOptions(Optional.empty(), pools, Extra.NONE)));
  }
}
