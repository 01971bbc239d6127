package dev.waggle.agent.adapter.localnet;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** The limit that keeps clients of published ports from using up the node's memory and sockets. */
final class ClientLimit {
  private final int most;
  private final Set<Selected> connections = new HashSet<>();

  /** The one that was used last comes last. */
  private final Set<Selected> flows = new LinkedHashSet<>();

  /**
   * @param most TCP connections, and as many UDP flows
   */
  ClientLimit(int most) {
    this.most = most;
  }

  /** Counts a TCP connection if there is room for it. */
  boolean admits(Selected connection) {
    return connections.size() < most && connections.add(connection);
  }

  /** A UDP sender never says that it is done, so the one that was silent longest makes room. */
  void used(Selected flow) {
    flows.remove(flow);
    flows.add(flow);
    if (flows.size() > most) {
      flows.iterator().next().close();
    }
  }

  void ended(Selected client) {
    connections.remove(client);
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
