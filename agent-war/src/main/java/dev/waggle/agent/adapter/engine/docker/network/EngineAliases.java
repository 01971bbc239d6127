package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.ContainerOwners;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.localnet.TaskAliases;
import dev.waggle.agent.core.localnet.TaskAliases.Connected;
import dev.waggle.agent.core.localnet.TaskAliases.Reconnect;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The network aliases of tasks on a Docker Engine. */
public final class EngineAliases implements TaskAliases {
  private final EngineQueries queries;
  private final NetworkRequests requests;
  private final ContainerOwners owners;
  private final TaskNetworks taskNetworks;

  /** Caches inspect results by container id and endpoints, which change with each connect. */
  private Map<List<JsonNode>, Connected> cache = Map.of();

  public EngineAliases(
      EngineQueries queries,
      NetworkRequests requests,
      ContainerOwners owners,
      TaskNetworks taskNetworks) {
    this.queries = queries;
    this.requests = requests;
    this.owners = owners;
    this.taskNetworks = taskNetworks;
  }

  @Override
  public void linkBy(NetworkTable table) {
    taskNetworks.linkBy(table);
  }

  @Override
  public Map<String, Connected> connections(List<MemberRow> tasks) {
    Set<String> taskIds = tasks.stream().map(MemberRow::id).collect(Collectors.toSet());
    Map<String, Connected> found = new HashMap<>();
    Map<List<JsonNode>, Connected> nextCache = new HashMap<>();
    try {
      List<JsonNode> running = queries.runningContainers();
      List<EngineNetwork> networks = queries.networks();
      for (JsonNode summary : running) {
        Optional<TaskRef> task =
            ContainerName.taskOf(summary)
                .filter(ref -> taskIds.contains(ref.task().value()) && owners.owns(ref, summary));
        if (task.isPresent()) {
          List<JsonNode> key = List.of(summary.path("Id"), ContainerEndpoint.allOf(summary));
          Optional<Connected> current =
              Optional.ofNullable(cache.get(key)).or(() -> inspect(summary, networks));
          current.ifPresent(connected -> nextCache.put(key, connected));
          current.ifPresent(connected -> found.put(task.get().task().value(), connected));
        }
      }
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
    cache = nextCache;
    return found;
  }

  @Override
  public Optional<String> reconnect(Reconnect step) {
    try {
      Optional<EngineNetwork> network = EngineNetwork.find(step.network().id(), queries.networks());
      if (network.isEmpty()) {
        return Optional.of("the network does not exist on the engine");
      }
      queries
          .container(step.container())
          .ifPresent(inspection -> reconnect(step, network.get(), inspection));
      return Optional.empty();
    } catch (EngineFailure.Fatal refused) {
      return Optional.of(refused.text());
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  private void reconnect(Reconnect step, EngineNetwork network, JsonNode inspection) {
    JsonNode oldEndpoint = ContainerEndpoint.allOf(inspection).path(network.name());
    Map<String, String> options = new TreeMap<>();
    oldEndpoint
        .path("DriverOpts")
        .properties()
        .forEach(o -> options.put(o.getKey(), o.getValue().asText("")));
    if (!oldEndpoint.isMissingNode()) {
      requests.disconnect(step.container(), network.name());
    }
    requests.connect(
        step.container(),
        new ContainerEndpoint(
            network.name(),
            network.id(),
            Optional.of(step.ip()),
            network.ipv6(),
            step.network().ingress(),
            step.aliases(),
            step.links(),
            options));
  }

  private Optional<Connected> inspect(JsonNode summary, List<EngineNetwork> networks) {
    return queries
        .container(EngineAnswers.id(summary))
        .map(inspection -> connected(inspection, networks));
  }

  private static Connected connected(JsonNode inspection, List<EngineNetwork> networks) {
    Map<NetworkId, List<String>> aliases = new HashMap<>();
    Map<NetworkId, List<String>> links = new HashMap<>();
    for (EngineNetwork network : networks) {
      JsonNode endpoint = ContainerEndpoint.allOf(inspection).path(network.name());
      String id = network.label(OverlayLabels.NETWORK);
      // A connect that failed may leave an endpoint without an address.
      if (Ids.isWellFormed(id) && !endpoint.path("IPAddress").asText("").isEmpty()) {
        aliases.put(new NetworkId(id), ContainerEndpoint.aliasesOf(endpoint));
        links.put(
            new NetworkId(id), endpoint.path("Links").valueStream().map(JsonNode::asText).toList());
      }
    }
    return new Connected(
        EngineAnswers.id(inspection),
        !inspection.at("/HostConfig/PortBindings").isEmpty(),
        aliases,
        links);
  }
}
