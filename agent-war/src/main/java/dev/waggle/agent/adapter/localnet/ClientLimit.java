package dev.waggle.agent.adapter.localnet;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The limit that keeps clients of published ports from using up the node's memory and sockets. */
final class ClientLimit {
  private final int most;
  private final Map<Selected, InetAddress> connections = new HashMap<>();

  /** The connections of each client address, oldest first. */
  private final Map<InetAddress, Set<Selected>> byAddress = new HashMap<>();

  /** UDP flows, least recently used first. */
  private final Set<Selected> flows = new LinkedHashSet<>();

  /**
   * @param most the limit on TCP connections, and separately on UDP flows
   */
  ClientLimit(int most) {
    this.most = most;
  }

  /**
   * Counts a TCP connection if there is room for it. One address may use all the room, as a proxy
   * does, until another needs some: then the address with the most loses its oldest connection.
   */
  boolean admits(Selected connection, InetAddress from) {
    if (connections.size() >= most) {
      int own = byAddress.getOrDefault(from, Set.of()).size();
      byAddress.values().stream()
          .max(Comparator.comparingInt(Set::size))
          .filter(largest -> largest.size() > own + 1)
          .ifPresent(largest -> largest.iterator().next().close());
    }
    if (connections.size() >= most) {
      return false;
    }
    connections.put(connection, from);
    byAddress.computeIfAbsent(from, first -> new LinkedHashSet<>()).add(connection);
    return true;
  }

  /** Marks a UDP flow as used. UDP has no close, so the least recently used flow is evicted. */
  void used(Selected flow) {
    flows.remove(flow);
    flows.add(flow);
    if (flows.size() > most) {
      flows.iterator().next().close();
    }
  }

  void ended(Selected client) {
    InetAddress from = connections.remove(client);
    if (from != null) {
      byAddress.computeIfPresent(
          from, (same, all) -> all.remove(client) && all.isEmpty() ? null : all);
    }
    flows.remove(client);
  }

  Optional<String> trouble() {
    return connections.size() < most
        ? Optional.empty()
        : Optional.of(
            "published ports accept at most "
                + most
                + " connections: for more, start the nodes as root with --networks mesh");
  }
}
