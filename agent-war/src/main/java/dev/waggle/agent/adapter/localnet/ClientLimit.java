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
  private final int max;
  private final Map<SelectorHandler, InetAddress> connections = new HashMap<>();

  /** The connections of each client address, oldest first. */
  private final Map<InetAddress, Set<SelectorHandler>> byAddress = new HashMap<>();

  /** UDP flows, least recently used first. */
  private final Set<SelectorHandler> flows = new LinkedHashSet<>();

  /**
   * @param max the limit on TCP connections, and separately on UDP flows
   */
  ClientLimit(int max) {
    this.max = max;
  }

  /**
   * Counts a TCP connection if there is room for it. One address may use all the room, as a proxy
   * does, until another needs some: then the address with the most loses its oldest connection.
   */
  boolean tryAdmit(SelectorHandler connection, InetAddress from) {
    if (connections.size() >= max) {
      int ownCount = byAddress.getOrDefault(from, Set.of()).size();
      byAddress.values().stream()
          .max(Comparator.comparingInt(Set::size))
          .filter(largest -> largest.size() > ownCount + 1)
          .ifPresent(largest -> largest.iterator().next().close());
    }
    if (connections.size() >= max) {
      return false;
    }
    connections.put(connection, from);
    byAddress.computeIfAbsent(from, _ -> new LinkedHashSet<>()).add(connection);
    return true;
  }

  /** Marks a UDP flow as used. UDP has no close, so the least recently used flow is evicted. */
  void touch(SelectorHandler flow) {
    flows.remove(flow);
    flows.add(flow);
    if (flows.size() > max) {
      flows.iterator().next().close();
    }
  }

  void release(SelectorHandler client) {
    InetAddress from = connections.remove(client);
    if (from != null) {
      byAddress.computeIfPresent(
          from, (_, all) -> all.remove(client) && all.isEmpty() ? null : all);
    }
    flows.remove(client);
  }

  Optional<String> trouble() {
    return connections.size() < max
        ? Optional.empty()
        : Optional.of(
            "published ports accept at most "
                + max
                + " connections: for more, start the nodes as root with --networks mesh");
  }
}
