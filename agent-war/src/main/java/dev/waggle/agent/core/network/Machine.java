package dev.waggle.agent.core.network;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** This node's machine: the nodes and tasks that share its kernel and its engine. */
public final class Machine {
  private static final String LOOPBACK = "127.";

  private Machine() {}

  /** Returns the nodes on this machine, this node first. */
  public static List<NodeId> nodes(DesiredNetworks desired) {
    return Stream.concat(
            Stream.of(desired.self()),
            desired.table().nodes().stream().filter(has(desired)).map(NodeRow::id))
        .distinct()
        .toList();
  }

  /** Returns the tasks and standalone containers on this machine. */
  public static List<MemberRow> members(DesiredNetworks desired) {
    Set<NodeId> here = new HashSet<>(nodes(desired));
    List<MemberRow> own = new ArrayList<>();
    for (MemberRow member : desired.table().members()) {
      if (here.contains(member.node())) {
        own.add(member);
      }
    }
    return own;
  }

  public static List<MemberRow> tasks(DesiredNetworks desired) {
    return members(desired).stream().filter(member -> member.service().isPresent()).toList();
  }

  /** Whether a node is on this machine: it has this node's address, or a loopback address. */
  public static Predicate<NodeRow> has(DesiredNetworks desired) {
    List<String> own = address(desired).toList();
    return node -> node.address().startsWith(LOOPBACK) || own.contains(node.address());
  }

  /** Whether this node has a loopback address. Also true while the table lacks this node. */
  public static boolean isOnLoopback(DesiredNetworks desired) {
    return address(desired).allMatch(own -> own.startsWith(LOOPBACK));
  }

  private static Stream<String> address(DesiredNetworks desired) {
    return desired.table().nodes().stream()
        .filter(row -> row.id().equals(desired.self()))
        .map(NodeRow::address);
  }
}
