package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.host.ContainerMounts;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.ServerPair;
import dev.waggle.node.dns.HostDns;
import dev.waggle.node.dns.StandaloneDns;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Blocks DNS queries to the gateway of an overlay that a standalone container has left. The gateway
 * remains its first nameserver, so each lookup would wait 4 s. The rules are in the container's own
 * namespace, because the mesh is removed with the machine's last overlay. Confined to one thread.
 */
final class FormerGateways {
  private static final Logger LOG = System.getLogger(FormerGateways.class.getName());
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The rules stop matching when the container reconnects: the gateway is then the next hop. */
  private static final String RULES =
      """
      add table ip waggle_left
      delete table ip waggle_left
      table ip waggle_left {
        chain out {
          type filter hook output priority 0;
          ip daddr { %1$s } rt ip nexthop != %2$s udp dport 53 drop
          ip daddr { %1$s } rt ip nexthop != %2$s tcp dport 53 reject with tcp reset
        }
      }
      """;

  /** Redirects queries for a removed DNS relay to the second server of its {@link ServerPair}. */
  private static final String WITHOUT_RELAY =
      """
      table ip waggle_left {
        chain second {
          type nat hook output priority -120;
          ip daddr %s rt ip nexthop != %s meta l4proto { tcp, udp } th dport 53 dnat to %s
        }
      }
      """;

  private final EngineQueries queries;
  private Set<Blocked> blocked = Set.of();

  /** A container that has the rules. Its endpoints differ after a restart, which loses them. */
  private record Blocked(String container, JsonNode endpoints, boolean hasRelays) {}

  FormerGateways(EngineQueries queries) {
    this.queries = queries;
  }

  /**
   * @param hasRelays whether the mesh exists. If not, queries to its DNS relays are blocked too.
   */
  void blockQueries(boolean hasRelays) {
    Set<Blocked> nowBlocked = new HashSet<>();
    for (JsonNode summary : queries.runningContainers()) {
      List<String> dns = nameservers(summary);
      JsonNode endpoints = ContainerEndpoint.allOf(summary);
      if (!dns.isEmpty() && !hasGateway(endpoints, dns.getFirst())) {
        Blocked entry = new Blocked(EngineAnswers.id(summary), endpoints, hasRelays);
        nowBlocked.add(entry);
        if (!blocked.contains(entry)) {
          queries
              .container(entry.container())
              .filter(inspection -> texts(inspection.at("/HostConfig/Dns")).equals(dns))
              .ifPresent(inspection -> install(inspection, rules(dns, hasRelays)));
        }
      }
    }
    blocked = nowBlocked;
  }

  private boolean hasGateway(JsonNode endpoints, String gateway) {
    return queries.networks().stream()
        .anyMatch(network -> endpoints.has(network.name()) && network.gateway().equals(gateway));
  }

  private static String rules(List<String> dns, boolean hasRelays) {
    Set<String> deadServers = new TreeSet<>(dns.subList(0, 1));
    if (!hasRelays) {
      deadServers.addAll(List.of(HostDns.FIRST_RELAY, HostDns.SECOND_RELAY));
    }
    Optional<ServerPair> unrelayed = hasRelays ? Optional.empty() : ServerPair.fromDns(dns);
    return RULES.formatted(String.join(", ", deadServers), dns.getFirst())
        + unrelayed
            .map(pair -> WITHOUT_RELAY.formatted(pair.relay(), dns.getFirst(), pair.second()))
            .orElse("");
  }

  private static void install(JsonNode inspection, String rules) {
    long pid = inspection.at("/State/Pid").asLong();
    // Skip shared network namespaces, and a pid that is another process in our pid namespace.
    if (inspection.at("/HostConfig/NetworkMode").asText("").startsWith("container:")
        || ContainerEndpoint.allOf(inspection).has("host")
        || ContainerMounts.of(Proc.HOST, pid, EngineAnswers.id(inspection)).mounts().isEmpty()) {
      return;
    }
    try {
      Programs.run(
              List.of("nsenter", "--net=/proc/" + pid + "/ns/net", Programs.path("nft"), "-f", "-"),
              rules)
          .orThrow();
    } catch (NetworkFailure e) {
      LOG.log(
          Level.WARNING,
          "container {0} has left an overlay, and its lookups may be slow ({1}): recreate it",
          inspection.path("Name").asText(""),
          e.text());
    }
  }

  /** Reads the nameservers that a node set, gateway first, from a label that users can forge. */
  private static List<String> nameservers(JsonNode summary) {
    try {
      String label = summary.path("Labels").path(StandaloneDns.LABEL).asText("");
      List<String> dns = texts(JSON.readTree(label).path(StandaloneDns.FILLED));
      return dns.isEmpty() || Ipv4.parse(dns.getFirst()).isEmpty() ? List.of() : dns;
    } catch (JsonProcessingException _) {
      return List.of();
    }
  }

  private static List<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).toList();
  }
}
