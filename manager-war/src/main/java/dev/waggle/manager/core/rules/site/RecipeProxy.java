package dev.waggle.manager.core.rules.site;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Traefik of the stack {@code https}, as {@code examples/https/setup} deploys it. */
public record RecipeProxy(ClusterState state, Service service) {
  public static final String STACK = "https";
  public static final String NETWORK = Site.NETWORK;
  public static final String SET_UP =
      "Set it up with \"examples/https/setup YOUR_EMAIL\"; the examples are in share/waggle of the client or the package";

  /** The catch-all router, whose answer tells a site's check that no route matched. */
  private static final String NO_ROUTE = "no-route";

  public static Optional<RecipeProxy> of(ClusterState state) {
    if (state.serviceNamed(STACK + "_certs").isEmpty()) {
      return Optional.empty();
    }
    return state
        .serviceNamed(STACK + "_proxy")
        .filter(service -> service.stack().equals(Optional.of(STACK)))
        .filter(service -> networks(state, service.spec()).contains(NETWORK))
        .map(service -> new RecipeProxy(state, service));
  }

  /** Returns the names of the service's networks. */
  public static Set<String> networks(ClusterState state, ServiceSpec spec) {
    return spec.taskNetworks().stream()
        .flatMap(one -> NetworkTargets.find(state, one).map(Network::name).or(one::target).stream())
        .collect(Collectors.toSet());
  }

  /** Returns the port at which the routing mesh of every node leads to the proxy. */
  public Optional<Integer> port(boolean secure) {
    return service.endpoint().portsOrEmpty().stream()
        .filter(port -> port.targetPortOrZero() == (secure ? 443 : 80))
        .filter(port -> port.protocolOrDefault() == PortProtocol.TCP)
        .filter(port -> port.publishModeOrDefault() == PublishMode.INGRESS)
        .map(port -> (int) port.publishedPortOrZero())
        .findFirst();
  }

  /** Traefik has the catch-all router only while a task of its service runs. */
  public Set<TaskId> catchAllTasks() {
    return state
        .serviceNamed(STACK + "_certs")
        .filter(certs -> TraefikLabels.of(certs.spec()).rules().containsKey(NO_ROUTE))
        .stream()
        .flatMap(certs -> state.streamTasksOf(certs.id()))
        .filter(task -> task.state() == TaskState.RUNNING && DesiredState.isWanted(task))
        .map(Task::id)
        .collect(Collectors.toSet());
  }

  /**
   * Whether the service's labels are meant for this proxy. One that lacks its network has forgotten
   * it, unless it is on a network with another Traefik.
   */
  public boolean serves(ServiceSpec spec) {
    TraefikLabels labels = TraefikLabels.of(spec);
    if (labels.labels().isEmpty() || !labels.isEnabled()) {
      return false;
    }
    Set<String> own = networks(state, spec);
    return own.contains(NETWORK) || !hasOtherTraefik(own);
  }

  /** Whether the service is on this proxy's network, and nothing hints at a proxy of its own. */
  public boolean servesAlone(ServiceSpec spec) {
    Set<String> own = networks(state, spec);
    Map<String, String> labels = TraefikLabels.of(spec).labels();
    return own.contains(NETWORK)
        && Stream.of("traefik.swarm.network", "traefik.docker.network")
            .map(key -> labels.getOrDefault(key, NETWORK))
            .allMatch(name -> name.equals(NETWORK) || !own.contains(name))
        && !hasOtherTraefik(own);
  }

  private boolean hasOtherTraefik(Set<String> networks) {
    return state.services().stream()
        .filter(other -> !other.id().equals(service.id()))
        .filter(other -> other.spec().imageOrEmpty().matches("(.*/)?traefik([:@].*)?"))
        .anyMatch(other -> !Collections.disjoint(networks, networks(state, other.spec())));
  }

  /** Whether Traefik drops the router. A copy of the recipe may define further entry points. */
  public boolean lacksEntryPoints(TraefikLabels labels, String router) {
    ContainerSpec container = service.spec().taskTemplateOrEmpty().containerOrEmpty();
    List<String> options =
        Stream.concat(container.command().stream(), container.args().stream())
            .flatMap(List::stream)
            .toList();
    return labels.entryPoints(router).stream()
        .noneMatch(name ->
            TraefikLabels.ENTRY_POINTS.contains(name)
                || options.stream().anyMatch(option -> defines(option, name)));
  }

  private static boolean defines(String option, String entryPoint) {
    String prefix = "--entrypoints." + entryPoint + ".";
    return option.regionMatches(true, 0, prefix, 0, prefix.length());
  }

  /** Returns the service's sites at this proxy. */
  public List<Site> sitesOf(Service other) {
    return serves(other.spec())
        ? Site.of(other.spec(), router -> lacksEntryPoints(TraefikLabels.of(other.spec()), router))
            .stream()
            .filter(site -> port(site.secure()).isPresent())
            .toList()
        : List.of();
  }
}
