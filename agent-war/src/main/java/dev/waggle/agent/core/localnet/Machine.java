package dev.waggle.agent.core.localnet;

import dev.waggle.agent.core.network.Site;
import dev.waggle.dispatch.network.NodeRow;
import dev.waggle.model.id.NodeId;
import java.util.List;
import java.util.stream.Stream;

/** Tells which nodes share this node's machine, and so its engine. */
public final class Machine {
  private Machine() {}

  /** Whether the node runs here. Only this machine's nodes are met at a loopback address. */
  public static boolean has(Site site, NodeRow node) {
    return node.address().startsWith("127.")
        || site.table().nodes().stream()
            .anyMatch(own -> own.id().equals(site.self()) && own.address().equals(node.address()));
  }

  /** This node first, then the others here. */
  public static List<NodeId> nodes(Site site) {
    return Stream.concat(
            Stream.of(site.self()),
            site.table().nodes().stream().filter(node -> has(site, node)).map(NodeRow::id))
        .distinct()
        .toList();
  }
}
