package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.api.ContainerOwners;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Builds an {@link Audit} from the engine's containers and networks. */
public final class EngineAudit {
  /** Device names that are safe in a firewall rule. The kernel allows more. */
  private static final Pattern DEVICE = Pattern.compile("[\\w.@:+-]{1,15}");

  private static final Set<String> PROTOCOLS = Set.of("tcp", "udp", "sctp");

  private final EngineQueries queries;
  private final ContainerOwners owners;

  public EngineAudit(EngineQueries queries, ContainerOwners owners) {
    this.queries = queries;
    this.owners = owners;
  }

  /**
   * Audits the running containers. Makes no request if the machine has no overlay.
   *
   * @param overlays swarm network ids by engine network name
   */
  Audit of(DesiredNetworks desired, Map<String, NetworkId> overlays) {
    if (overlays.isEmpty()) {
      return Audit.CLEAN;
    }
    Map<String, Map<NetworkId, Audit.Endpoint>> running = new HashMap<>();
    List<Audit.Proxied> proxied = new ArrayList<>();
    List<String> unpaired = new ArrayList<>();
    Map<NetworkId, Ipv6Pool> ipv6 = new HashMap<>();
    desired
        .table()
        .networks()
        .forEach(row -> row.ipv6().ifPresent(pool -> ipv6.put(row.id(), pool)));
    for (JsonNode summary : queries.runningContainers()) {
      for (Map.Entry<String, JsonNode> assigned : ContainerEndpoint.allOf(summary).properties()) {
        Optional.ofNullable(overlays.get(assigned.getKey()))
            .map(ipv6::get)
            .flatMap(pool -> unpairedWarning(assigned.getValue(), pool))
            .ifPresent(unpaired::add);
      }
      Map<NetworkId, Audit.Endpoint> endpoints = endpoints(summary, overlays);
      ContainerName.taskOf(summary)
          .filter(task -> owners.owns(task, summary))
          .ifPresent(task -> running.put(task.task().value(), endpoints));
      endpoints.values().forEach(endpoint -> proxied.addAll(hostPorts(summary, endpoint.ip())));
    }
    List<String> bridges =
        queries.networks().stream()
            .flatMap(network -> network.bridge().stream())
            .filter(name -> DEVICE.matcher(name).matches() && !Devices.is(Devices.BRIDGES, name))
            .toList();
    return Audit.ofTasks(desired.table(), running)
        .with(proxied, bridges)
        .withMoreTroubles(unpaired);
  }

  /** Warns if the IPv6 address is not the one derived from the endpoint's IPv4 address. */
  private static Optional<String> unpairedWarning(JsonNode endpoint, Ipv6Pool pool) {
    String ip = endpoint.path("IPAddress").asText("");
    String assigned = endpoint.path("GlobalIPv6Address").asText("");
    return assigned.isEmpty() || Ipv4.parse(ip).isEmpty() || assigned.equals(pool.address(ip))
        ? Optional.empty()
        : Optional.of(
            "the container at %s has %s in place of %s, so other machines do not reach it by IPv6: recreate it through the node's socket"
                .formatted(ip, assigned, pool.address(ip)));
  }

  private static List<Audit.Proxied> hostPorts(JsonNode summary, String ip) {
    return summary
        .path("Ports")
        .valueStream()
        .filter(port -> port.path("PublicPort").asInt() > 0 && Ipv4.parse(ip).isPresent())
        .map(port ->
            new Audit.Proxied(ip, port.path("Type").asText(), port.path("PrivatePort").asInt()))
        .filter(one -> PROTOCOLS.contains(one.protocol()))
        .toList();
  }

  private static Map<NetworkId, Audit.Endpoint> endpoints(
      JsonNode summary, Map<String, NetworkId> overlays) {
    Map<NetworkId, Audit.Endpoint> endpoints = new HashMap<>();
    for (Map.Entry<String, JsonNode> assigned : ContainerEndpoint.allOf(summary).properties()) {
      NetworkId network = overlays.get(assigned.getKey());
      if (network != null) {
        endpoints.put(network, ContainerEndpoint.addressesOf(assigned.getValue()));
      }
    }
    return endpoints;
  }
}
