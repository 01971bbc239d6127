package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Site;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The engine's side of an {@link Audit}. */
final class EngineAudit {
  /** The kernel takes more, but no such name is safe in a rule. */
  private static final Pattern DEVICE = Pattern.compile("[\\w.@:+-]{1,15}");

  private static final Set<String> PROTOCOLS = Set.of("tcp", "udp", "sctp");

  private final EngineQuestions questions;
  private final ContainerOwners owners;

  EngineAudit(EngineQuestions questions, ContainerOwners owners) {
    this.questions = questions;
    this.owners = owners;
  }

  /**
   * Asks nothing while the machine has no overlay.
   *
   * @param overlays by the names of the engine's networks
   */
  Audit of(Site site, Map<String, NetworkId> overlays) {
    if (overlays.isEmpty()) {
      return Audit.CLEAN;
    }
    Map<String, Map<NetworkId, Audit.Endpoint>> running = new HashMap<>();
    List<Audit.Proxied> proxied = new ArrayList<>();
    for (JsonNode listed : questions.runningContainers()) {
      Map<NetworkId, Audit.Endpoint> endpoints = endpoints(listed, overlays);
      ContainerName.taskOf(listed)
          .filter(task -> owners.isOf(task, listed))
          .ifPresent(task -> running.put(task.task().value(), endpoints));
      endpoints.values().forEach(endpoint -> proxied.addAll(hostPorts(listed, endpoint.ip())));
    }
    List<String> bridges =
        questions.networks().stream()
            .flatMap(network -> network.bridge().stream())
            .filter(name -> DEVICE.matcher(name).matches() && !Devices.is(Devices.BRIDGES, name))
            .toList();
    return Audit.ofTasks(site.table(), running).with(proxied, bridges);
  }

  private static List<Audit.Proxied> hostPorts(JsonNode listed, String ip) {
    return listed
        .path("Ports")
        .valueStream()
        .filter(port -> port.path("PublicPort").asInt() > 0 && Ipv4.parse(ip).isPresent())
        .map(
            port ->
                new Audit.Proxied(ip, port.path("Type").asText(), port.path("PrivatePort").asInt()))
        .filter(one -> PROTOCOLS.contains(one.protocol()))
        .toList();
  }

  private static Map<NetworkId, Audit.Endpoint> endpoints(
      JsonNode listed, Map<String, NetworkId> overlays) {
    Map<NetworkId, Audit.Endpoint> endpoints = new HashMap<>();
    for (Map.Entry<String, JsonNode> held : ContainerEndpoint.allOf(listed).properties()) {
      NetworkId network = overlays.get(held.getKey());
      if (network != null) {
        endpoints.put(network, ContainerEndpoint.addressesOf(held.getValue()));
      }
    }
    return endpoints;
  }
}
