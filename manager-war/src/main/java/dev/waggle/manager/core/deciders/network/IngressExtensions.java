package dev.waggle.manager.core.deciders.network;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.ReportLimits;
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
  static final int MAX = 16;

  private static final Feature FEATURE = Feature.INGRESS_EXTENSIONS;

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
  public static Command<Extension> enlarge(Enlargement asked) {
    return (draft, context) -> {
      Optional<Network> first = draft.state().holdings().ingress();
      if (first.isEmpty()) {
        return Verdict.refused(
            Rejection.failedPrecondition(
                "no ingress network is present: create one with \"docker network create --driver"
                    + " overlay --ingress ingress\""));
      }
      // Drop extensions that got no subnet: they would wait forever, and users cannot remove them
      // while ingress is in use.
      List<Network> waiting =
          draft
              .state()
              .holdings()
              .ingressNetworks()
              .filter(network -> Overlay.isExtension(network) && network.driverState().isEmpty())
              .toList();
      waiting.forEach(draft::remove);
      NetworkSpec spec = spec(draft.state(), first.get(), asked.subnet());
      NetworkSpecs.check(spec);
      Optional<Rejection> refusal = refusal(draft.state());
      if (refusal.isEmpty() && !Features.tryEnable(draft, context, FEATURE)) {
        return Verdict.refused(
            Rejection.failedPrecondition(
                FEATURE.subject()
                    + " needs a version that supports it on every manager: upgrade them"));
      }
      return refusal.isPresent()
          ? Verdict.refused(refusal.get())
          : NewNetworks.add(draft, spec, context)
              .then(id -> Verdict.accepted(new Extension(id.value(), spec.nameOrEmpty())));
    };
  }

  /** Whether ingress may grow automatically now. Never if the user chose its subnet. */
  public static boolean mayGrow(ClusterState state) {
    return state
            .holdings()
            .ingress()
            .filter(first -> NetworkSpecs.subnet(first.spec().ipamOptions()).isEmpty())
            .isPresent()
        && state.holdings().ingressNetworks().allMatch(one -> one.driverState().isPresent())
        && refusal(state).isEmpty();
  }

  /** Adds an extension for the allocator. If that fails, waiting tasks show {@link #ADVICE}. */
  public static void grow(Draft draft, DecisionContext context) {
    Network first = draft.state().holdings().ingress().orElseThrow();
    if (Features.tryEnable(draft, context, FEATURE)) {
      NewNetworks.add(draft, spec(draft.state(), first, Optional.empty()), context);
    }
  }

  private static Optional<Rejection> refusal(ClusterState state) {
    List<String> older =
        state.nodes().stream()
            .filter(node -> node.bookkeeping().network().isPresent() && !node.supports(FEATURE))
            .map(Node::hostname)
            .toList();
    if (!older.isEmpty()) {
      return Optional.of(
          Rejection.failedPrecondition(
              FEATURE.subject()
                  + " needs a version that supports it on every node: upgrade or remove "
                  + ReportLimits.text(String.join(", ", older))));
    }
    return state.holdings().ingressNetworks().count() > MAX
        ? Optional.of(
            Rejection.failedPrecondition(
                "ingress has at most "
                    + MAX
                    + " extensions: close all published ports, and recreate it with a larger"
                    + " --subnet"))
        : Optional.empty();
  }

  /** Builds an extension's spec with the first ingress network's options, such as encryption. */
  private static NetworkSpec spec(ClusterState state, Network first, Optional<String> subnet) {
    Map<String, String> options = new TreeMap<>(Overlay.optionsOf(first));
    options.remove(Overlay.VNI);
    String name =
        IntStream.iterate(2, number -> number + 1)
            .mapToObj(number -> first.name() + "-" + number)
            .filter(
                free ->
                    state.networks().stream().map(Network::name).noneMatch(free::equalsIgnoreCase))
            .findFirst()
            .orElseThrow();
    Optional<List<IpamConfig>> pools =
        subnet.map(
            cidr ->
                List.of(
                    new IpamConfig(
                        Optional.of(cidr), Optional.empty(), Optional.empty(), Extra.NONE)));
    return first
        .spec()
        .withName(Optional.of(name))
        .withIpv6Enabled(Optional.of(true).filter(on -> first.spec().asksForIpv6()))
        .withLabels(Optional.of(Map.of(OverlayLabels.EXTENSION, "true")))
        .withDriverConfiguration(
            Optional.of(
                new Driver(Optional.of(OverlayLabels.DRIVER), Optional.of(options), Extra.NONE)))
        .withIpamOptions(Optional.of(new IpamOptions(Optional.empty(), pools, Extra.NONE)));
  }
}
