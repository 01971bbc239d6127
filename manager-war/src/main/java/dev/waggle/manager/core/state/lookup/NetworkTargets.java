package dev.waggle.manager.core.state.lookup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Resolves and checks the network references in a service's spec. */
public final class NetworkTargets {
  /** Networks that every engine has, whether or not the swarm has an object for them. */
  private static final Set<String> BUILT_IN = Set.of("bridge", "host", "none");

  private NetworkTargets() {}

  /** Replaces the spec's network references by ids. Unknown references stay unchanged. */
  public static ServiceSpec resolved(ClusterState state, ServiceSpec spec) {
    return spec.withTaskTemplate(
        spec.taskTemplate()
            .map(task -> task.withNetworks(task.networks().map(all -> resolved(state, all)))));
  }

  private static List<NetworkAttachmentConfig> resolved(
      ClusterState state, List<NetworkAttachmentConfig> configs) {
    return configs.stream().map(config -> resolved(state, config)).toList();
  }

  private static NetworkAttachmentConfig resolved(
      ClusterState state, NetworkAttachmentConfig config) {
    List<Network> matches = matches(state, config);
    return matches.size() == 1
        ? config.withTarget(Optional.of(matches.getFirst().id().value()))
        : config;
  }

  /** Finds the matching networks: by full id, else by name, else by id prefix. */
  private static List<Network> matches(ClusterState state, NetworkAttachmentConfig config) {
    String target = config.target().orElse("");
    Optional<Network> exact =
        find(state, config)
            .or(() -> state.networks().stream().filter(n -> n.name().equals(target)).findFirst());
    return exact.isPresent() || target.isEmpty() || isBuiltIn(config)
        ? exact.stream().toList()
        : state.networks().stream().filter(n -> n.id().value().startsWith(target)).toList();
  }

  /** Returns the spec's references that match no network. */
  public static List<String> missing(ClusterState state, ServiceSpec spec) {
    return spec.taskNetworks().stream()
        .filter(config -> !isBuiltIn(config) && matches(state, config).isEmpty())
        .map(config -> config.target().orElse(""))
        .toList();
  }

  /** Why a service cannot have the networks that the spec names or its ports need. */
  public static Optional<Rejection> refusal(ClusterState state, ServiceSpec spec) {
    boolean lacksIngress =
        spec.endpointSpec().filter(EndpointSpec::needsIngress).isPresent()
            && state.allocations().ingress().isEmpty();
    return spec.taskNetworks().stream()
        .filter(config -> !isBuiltIn(config))
        .flatMap(config -> refusal(config.target().orElse(""), matches(state, config)).stream())
        .findFirst()
        .or(() ->
            lacksIngress
                ? Optional.of(
                    Rejection.failedPrecondition(
                        "service needs ingress network, but no ingress network is present"))
                : Optional.empty());
  }

  private static Optional<Rejection> refusal(String target, List<Network> matches) {
    if (matches.size() > 1) {
      return Optional.of(Rejection.ambiguous("network", target, matches.size()));
    } else if (matches.isEmpty()) { // Docker answers this with 500, not with 404.
      return Optional.of(Rejection.system("network " + target + " not found"));
    }
    return matches.getFirst().spec().isIngress()
        ? Optional.of(
            Rejection.invalidArgument(
                "Service cannot be explicitly attached to the ingress network \""
                    + matches.getFirst().name()
                    + "\""))
        : Optional.empty();
  }

  public static boolean isBuiltIn(NetworkAttachmentConfig config) {
    return config.target().filter(BUILT_IN::contains).isPresent();
  }

  /** The network that a stored spec names. */
  public static Optional<Network> find(ClusterState state, NetworkAttachmentConfig config) {
    return config
        .target()
        .filter(Ids::isWellFormed)
        .flatMap(id -> state.networks().get(new NetworkId(id)));
  }

  /**
   * Returns a task's attachments, without addresses: ingress first, then each named network that
   * exists, once.
   */
  public static List<NetworkAttachment> attachments(
      ClusterState state, List<NetworkAttachmentConfig> configs, Optional<EndpointSpec> endpoint) {
    Map<NetworkId, NetworkAttachment> all = new LinkedHashMap<>();
    Network ingress = state.allocations().ingress().orElse(null);
    if (ingress != null && endpoint.filter(EndpointSpec::needsIngress).isPresent()) {
      all.put(
          ingress.id(),
          new NetworkAttachment(ingress, List.of(), Optional.empty(), Optional.empty()));
    }
    for (NetworkAttachmentConfig config : configs) {
      find(state, config)
          .ifPresent(network ->
              all.putIfAbsent(
                  network.id(),
                  new NetworkAttachment(
                      network, List.of(), config.aliases(), config.driverOpts())));
    }
    return List.copyOf(all.values());
  }
}
