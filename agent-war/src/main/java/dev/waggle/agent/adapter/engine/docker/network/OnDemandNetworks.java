package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.ConfigFrom;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Networks of the swarm whose driver is local, such as bridge and macvlan. As in Docker, such a
 * network exists on the engine only while tasks use it. It also stays while a standalone container
 * is on it, even a stopped one, which could not start on a recreated network. Shared between
 * threads.
 */
public final class OnDemandNetworks {
  private static final Logger LOG = System.getLogger(OnDemandNetworks.class.getName());
  private static final String LABEL = "dev.waggle.network.on-demand";

  /** How long a new network is kept while its container is not created yet. */
  private static final Duration RESERVATION = Duration.ofSeconds(30);

  private final EngineQueries queries;
  private final NetworkRequests requests;
  private final Map<NetworkId, Long> providedAtNanos = new HashMap<>();
  private Set<NetworkId> attachable = Set.of();
  private volatile boolean mayExist = true;

  OnDemandNetworks(EngineQueries queries, NetworkRequests requests) {
    this.queries = queries;
    this.requests = requests;
  }

  /** Finds or makes the engine's network; a fatal failure if the engine refuses it. */
  public synchronized EngineNetwork provide(Network network) {
    mayExist = true;
    providedAtNanos.put(network.id(), System.nanoTime());
    List<EngineNetwork> all = queries.networks();
    Optional<EngineNetwork> found = findAndDeduplicate(network, all);
    if (found.isPresent()) {
      return found.get();
    }
    EngineFailure failure = TaskNetworks.notReady(network);
    try {
      requests.create(
          configFrom(network).isPresent()
              ? nameWithId(network)
              : EngineNetwork.freeName(network.name(), network.id(), all),
          settings(network));
    } catch (EngineFailure.Fatal refused) {
      failure = refused; // ignored if another node on this engine has just created the network
    }
    found = findAndDeduplicate(network, queries.networks());
    if (found.isEmpty()) {
      throw failure;
    }
    return found.get();
  }

  /** Removes unused networks after a task has stopped. Never fails. */
  void sweep() {
    sweep(true);
  }

  /**
   * Removes the networks whose last standalone container is gone. Never fails.
   *
   * @param networks the swarm's attachable networks
   */
  void setAttachable(List<Network> networks) {
    synchronized (this) {
      Set<NetworkId> ids = networks.stream().map(Network::id).collect(Collectors.toSet());
      attachable.stream().filter(id -> !ids.contains(id)).forEach(providedAtNanos::remove);
      attachable = ids;
    }
    sweep(false);
  }

  private void sweep(boolean afterTask) {
    try {
      if (mayExist) {
        removeUnused(afterTask);
      }
    } catch (EngineFailure e) {
      LOG.log(Level.DEBUG, "cannot remove unused networks yet: {0}", e.text());
    }
  }

  private synchronized void removeUnused(boolean afterTask) {
    providedAtNanos.values().removeIf(at -> System.nanoTime() - at > RESERVATION.toNanos());
    List<EngineNetwork> own =
        queries.networks().stream().filter(OnDemandNetworks::isOnDemand).toList();
    List<JsonNode> containers = own.isEmpty() ? List.of() : queries.allContainers();
    boolean anyRemains = false;
    for (EngineNetwork network : own) {
      boolean reserved =
          providedAtNanos.keySet().stream()
              .anyMatch(id -> network.represents(id) && (!afterTask || attachable.contains(id)));
      boolean inUse =
          containers.stream()
              .filter(summary -> ContainerEndpoint.needs(summary, network))
              .anyMatch(summary ->
                  !ContainerName.isTaskContainer(summary) || (!afterTask && !hasExited(summary)));
      anyRemains |= reserved || inUse || !requests.remove(network);
    }
    mayExist = anyRemains;
  }

  private static boolean isOnDemand(EngineNetwork network) {
    return network.mark().isPresent() || !network.label(LABEL).isEmpty();
  }

  private static boolean hasExited(JsonNode summary) {
    return Set.of("exited", "dead").contains(summary.path("State").asText(""));
  }

  /** Removes duplicates and keeps the oldest. Before engine 25, racing creates both succeed. */
  private Optional<EngineNetwork> findAndDeduplicate(Network network, List<EngineNetwork> all) {
    List<EngineNetwork> found =
        all.stream()
            .filter(own -> own.represents(network.id()))
            .sorted(Comparator.comparing(own -> own.json().path("Created").asText("")))
            .toList();
    found.stream().skip(1).forEach(requests::remove);
    return found.stream().findFirst();
  }

  private static String nameWithId(Network network) {
    return EngineNetworkNames.withId(network.name(), network.id().value());
  }

  private static Optional<String> configFrom(Network network) {
    return network.spec().configFrom().flatMap(ConfigFrom::network).filter(name -> !name.isEmpty());
  }

  private static Map<String, Object> settings(Network network) {
    NetworkSpec spec = network.spec();
    Map<String, Object> settings = new TreeMap<>();
    settings.put("Driver", TaskNetworks.driver(network));
    settings.put("Internal", spec.isInternal());
    Optional<String> from = configFrom(network);
    if (from.isPresent()) {
      settings.put("ConfigFrom", Map.of("Network", from.get()));
      return settings;
    }
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.put(LABEL, "true");
    labels.put(OverlayLabels.NETWORK, network.id().value());
    labels.put(OverlayLabels.NAME, network.name());
    labels.put(OverlayLabels.ATTACHABLE, Boolean.toString(spec.isAttachable()));
    settings.put("Labels", labels);
    settings.put("EnableIPv6", spec.ipv6Enabled().orElse(false));
    spec.driverConfiguration().flatMap(Driver::options).ifPresent(o -> settings.put("Options", o));
    spec.ipamOptions().ifPresent(ipam -> settings.put("IPAM", ipam(ipam)));
    return settings;
  }

  private static Map<String, Object> ipam(IpamOptions ipam) {
    return Map.of(
        "Driver", ipam.driver().flatMap(Driver::name).orElse("default"),
        "Options", ipam.driver().flatMap(Driver::options).orElse(Map.of()),
        "Config", ipam.configs().orElse(List.of()).stream().map(OnDemandNetworks::pool).toList());
  }

  private static Map<String, Object> pool(IpamConfig pool) {
    return Map.of(
        "Subnet",
        pool.subnet().orElse(""),
        "IPRange",
        pool.range().orElse(""),
        "Gateway",
        pool.gateway().orElse(""),
        "AuxiliaryAddresses",
        pool.auxiliaryOrEmpty());
  }
}
