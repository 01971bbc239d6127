package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Facts about containers and networks that the mesh needs and only the engine knows.
 *
 * @param strangeMacs the task MAC addresses that are not derived from the IP, by IP address
 * @param proxied where the host ports of containers on overlays lead
 * @param bridges the devices of the engine's own networks
 * @param troubles differences between tasks and the network table, each with what to do about it
 */
public record Audit(
    Map<String, String> strangeMacs,
    List<Proxied> proxied,
    List<String> bridges,
    List<String> troubles) {
  public static final Audit CLEAN = new Audit(Map.of(), List.of(), List.of(), List.of());

  /** Sorts the lists, so that the same facts are equal and give the same rules. */
  public Audit {
    strangeMacs = Map.copyOf(strangeMacs);
    Comparator<Proxied> order =
        Comparator.comparing(Proxied::ip)
            .thenComparing(Proxied::protocol)
            .thenComparingInt(Proxied::port);
    proxied = proxied.stream().distinct().sorted(order).toList();
    bridges = bridges.stream().sorted().toList();
    troubles = List.copyOf(troubles);
  }

  /** A port of a container, to which {@code docker-proxy} connects from the host. */
  public record Proxied(String ip, String protocol, int port) {}

  /** A running container's addresses on one network. */
  public record Endpoint(String ip, String mac) {}

  /**
   * Compares running containers with the table.
   *
   * @param running their endpoints, by task id
   */
  public static Audit ofTasks(NetworkTable table, Map<String, Map<NetworkId, Endpoint>> running) {
    Map<String, String> strangeMacs = new HashMap<>();
    List<String> troubles = new ArrayList<>();
    for (MemberRow task : table.members()) {
      Map<NetworkId, Endpoint> actual = running.get(task.id());
      if (actual == null) {
        continue;
      }
      for (NetworkRow network : table.networks()) {
        Optional<String> wanted = task.addressOn(network.id());
        Optional<Endpoint> found =
            Optional.ofNullable(actual.get(network.id()))
                .filter(endpoint -> wanted.equals(Optional.of(endpoint.ip())));
        found
            .filter(own -> !own.mac().isEmpty() && !own.mac().equals(Ipv4.mac(own.ip())))
            .ifPresent(own -> strangeMacs.put(own.ip(), own.mac()));
        if (wanted.isPresent() && found.isEmpty() && shouldRun(task)) {
          troubles.add(unreachable(task, network, wanted.get()));
        }
      }
    }
    return new Audit(strangeMacs, List.of(), List.of(), troubles);
  }

  public Audit with(List<Proxied> ports, List<String> devices) {
    return new Audit(strangeMacs, ports, devices, troubles);
  }

  public Audit withMoreTroubles(List<String> moreTroubles) {
    return new Audit(
        strangeMacs,
        proxied,
        bridges,
        Stream.concat(troubles.stream(), moreTroubles.stream().sorted()).toList());
  }

  private static boolean shouldRun(MemberRow task) {
    return task.trafficState() == TrafficState.NOT_YET_SERVING
        || task.trafficState() == TrafficState.SERVING;
  }

  private static String unreachable(MemberRow task, NetworkRow network, String ip) {
    String name = task.names().stream().findFirst().orElse(task.id());
    return "network %s: task %s is unreachable, since its container lacks the address %s: remove the container, and the swarm replaces it"
        .formatted(network.name(), name, ip);
  }
}
