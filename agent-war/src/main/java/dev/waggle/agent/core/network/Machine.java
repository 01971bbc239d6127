package dev.waggle.agent.core.network;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.NodeRow;
import dev.waggle.model.id.NodeId;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** This node's machine: the nodes and tasks that share its kernel and its engine. */
public final class Machine {
  private static final String LOOPBACK = "127.";

  private Machine() {}

  /** This node first, then the others here. */
  public static List<NodeId> nodes(Site site) {
    return Stream.concat(
            Stream.of(site.self()),
            site.table().nodes().stream().filter(has(site)).map(NodeRow::id))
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

  /** Whether a node is on this machine: it has this node's address, or a loopback address. */
  public static Predicate<NodeRow> has(Site site) {
    List<String> own = address(site).toList();
    return node -> node.address().startsWith(LOOPBACK) || own.contains(node.address());
  }

  /** Also while the table does not say. */
  public static boolean isOnLoopback(Site site) {
    return address(site).allMatch(own -> own.startsWith(LOOPBACK));
  }

  private static Stream<String> address(Site site) {
    return site.table().nodes().stream()
        .filter(row -> row.id().equals(site.self()))
        .map(NodeRow::address);
  }
}
