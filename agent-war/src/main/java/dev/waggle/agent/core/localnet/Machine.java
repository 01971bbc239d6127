package dev.waggle.agent.core.localnet;

import dev.waggle.agent.core.network.Site;
import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.NodeRow;
import dev.waggle.model.id.NodeId;
import java.util.List;
import java.util.stream.Stream;

/** Tells which nodes and tasks share this node's machine, and so its engine. */
public final class Machine {
  private static final String LOOPBACK = "127.";

  private Machine() {}

  /** This node first, then the others here. */
  public static List<NodeId> nodes(Site site) {
    return Stream.concat(
            Stream.of(site.self()),
            site.table().nodes().stream().filter(node -> has(site, node)).map(NodeRow::id))
        .distinct()
        .toList();
  }

  /** The members of those nodes, without guests. */
  public static List<MemberRow> tasks(Site site) {
    List<NodeId> here = nodes(site);
    return site.table().members().stream()
        .filter(member -> member.service().isPresent() && here.contains(member.node()))
        .toList();
  }

  /** Only this machine's nodes are met at a loopback address. */
  static boolean has(Site site, NodeRow node) {
    return node.address().startsWith(LOOPBACK) || address(site).anyMatch(node.address()::equals);
  }

  /** Also while the table does not say. */
  static boolean isOnLoopback(Site site) {
    return address(site).allMatch(own -> own.startsWith(LOOPBACK));
  }

  private static Stream<String> address(Site site) {
    return site.table().nodes().stream()
        .filter(row -> row.id().equals(site.self()))
        .map(NodeRow::address);
  }
}
