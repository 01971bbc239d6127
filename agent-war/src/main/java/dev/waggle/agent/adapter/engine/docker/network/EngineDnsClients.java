package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.ContainerOwners;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.DnsClients.Client;
import dev.waggle.agent.core.network.DnsClients.NetworkAddress;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.node.dns.EngineDns;
import dev.waggle.node.dns.StandaloneDns;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads how an engine's containers on overlays resolve names. Confined to one thread. */
public final class EngineDnsClients {
  private final EngineQueries queries;
  private final ContainerOwners owners;
  private final EngineDns settings = new EngineDns();
  private final Map<String, Details> details = new HashMap<>();

  /**
   * The fields of a container that need an inspect request.
   *
   * @param listed the cache key: list fields that change with each start, rename and connect
   * @param names in lower case, by the name of the network
   */
  private record Details(
      List<JsonNode> listed,
      long pid,
      List<String> dns,
      Map<String, List<String>> names,
      Map<String, String> links) {}

  public EngineDnsClients(EngineQueries queries, ContainerOwners owners) {
    this.queries = queries;
    this.owners = owners;
  }

  /**
   * Inspects a container once for each start.
   *
   * @param overlays swarm network ids by engine network name
   */
  public DnsClients read(Map<String, NetworkId> overlays) {
    List<JsonNode> all = queries.allContainers();
    Set<String> ids = new HashSet<>();
    all.forEach(listed -> ids.add(EngineAnswers.id(listed)));
    details.keySet().retainAll(ids);
    Set<String> nonInternal = new HashSet<>();

    for (EngineNetwork network : queries.networks()) {
      if (!network.json().path("Internal").asBoolean()) {
        nonInternal.add(network.name());
      }
    }
    List<Client> clients = new ArrayList<>();
    for (JsonNode listed : all) {
      Optional<TaskRef> task = ContainerName.taskOf(listed).filter(ref -> owners.owns(ref, listed));
      List<NetworkAddress> places = places(listed, overlays);
      // A container that has left its overlays keeps its nameservers, so it may still query ours.
      boolean isClient = !places.isEmpty() || listed.path("Labels").has(StandaloneDns.LABEL);
      if (!isClient || (task.isPresent() && !EngineAnswers.isRunning(listed))) {
        continue;
      }
      List<String> otherNetworks =
          networks(listed).filter(name -> !overlays.containsKey(name)).toList();
      details(listed)
          .map(own ->
              new Client(
                  task.map(ref -> ref.task().value()).orElse(EngineAnswers.id(listed)),
                  task.isPresent(),
                  own.pid(),
                  places,
                  own.dns(),
                  otherNetworks.stream().anyMatch(nonInternal::contains),
                  neighbours(otherNetworks, all),
                  own.links()))
          .ifPresent(clients::add);
    }
    clients.sort(Comparator.comparing(Client::id));
    return new DnsClients(settings.read().resolver().servers(), clients);
  }

  private static List<NetworkAddress> places(JsonNode listed, Map<String, NetworkId> overlays) {
    List<NetworkAddress> places = new ArrayList<>();
    for (Map.Entry<String, JsonNode> endpoint : ContainerEndpoint.allOf(listed).properties()) {
      Optional<String> ip =
          Stream.of("/IPAddress", "/IPAMConfig/IPv4Address")
              .map(field -> endpoint.getValue().at(field).asText(""))
              .filter(text -> Ipv4.parse(text).isPresent())
              .findFirst();
      Optional.ofNullable(overlays.get(endpoint.getKey()))
          .ifPresent(network -> places.add(new NetworkAddress(network, ip)));
    }
    return places;
  }

  /** Returns the container names on these networks. The default bridge has no DNS names. */
  private List<String> neighbours(List<String> networks, List<JsonNode> all) {
    Set<String> names = new TreeSet<>();
    for (String network : networks) {
      for (JsonNode other : all) {
        if (!network.equals("bridge") && ContainerEndpoint.allOf(other).has(network)) {
          details(other)
              .ifPresent(its -> names.addAll(its.names().getOrDefault(network, List.of())));
        }
      }
    }
    return List.copyOf(names);
  }

  private Optional<Details> details(JsonNode listed) {
    String id = EngineAnswers.id(listed);
    List<JsonNode> key =
        List.of(listed.path("State"), listed.path("Names"), ContainerEndpoint.allOf(listed));
    Optional<Details> found =
        Optional.ofNullable(details.get(id))
            .filter(cached -> cached.listed().equals(key))
            .or(() -> queries.container(id).map(inspection -> details(key, inspection)));
    found.ifPresent(one -> details.put(id, one));
    return found;
  }

  private static Details details(List<JsonNode> key, JsonNode inspection) {
    String name = inspection.path("Name").asText("").replaceFirst("^/", "");
    Map<String, List<String>> names = new HashMap<>();
    Map<String, String> links = new TreeMap<>();
    for (Map.Entry<String, JsonNode> endpoint : ContainerEndpoint.allOf(inspection).properties()) {
      for (JsonNode link : endpoint.getValue().path("Links")) {
        String[] parts = link.asText("").toLowerCase(Locale.ROOT).split(":");
        if (parts.length == 2) {
          links.put(parts[1].replaceFirst(".*/", ""), parts[0].replaceFirst("^/", ""));
        }
      }
      names.put(
          endpoint.getKey(),
          Stream.concat(Stream.of(name), ContainerEndpoint.aliasesOf(endpoint.getValue()).stream())
              .map(one -> one.toLowerCase(Locale.ROOT))
              .toList());
    }
    return new Details(
        key,
        inspection.at("/State/Pid").asLong(),
        inspection.at("/HostConfig/Dns").valueStream().map(JsonNode::asText).toList(),
        names,
        links);
  }

  private static Stream<String> networks(JsonNode listed) {
    return ContainerEndpoint.allOf(listed).properties().stream().map(Map.Entry::getKey);
  }
}
