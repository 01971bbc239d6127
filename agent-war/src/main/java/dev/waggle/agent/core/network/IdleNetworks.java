package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The attachable networks that nothing on this machine uses. Their rows stay in the table, so that
 * the first container needs no manager.
 */
public final class IdleNetworks {
  private IdleNetworks() {}

  /**
   * Returns the desired state with its idle networks marked, and without ingress if all else is
   * idle.
   *
   * @param awaited the networks that a client is putting a container on
   */
  public static DesiredNetworks marked(DesiredNetworks desired, Set<NetworkId> awaited) {
    NetworkTable table = desired.table();
    // On a shared kernel nothing is idle: this node does not see other nodes' attach requests.
    if (table.nodes().stream()
        .filter(Machine.has(desired))
        .anyMatch(node -> node.reachable() && !node.id().equals(desired.self()))) {
      return desired;
    }
    List<NetworkRow> idle = new ArrayList<>(table.networks());
    idle.removeIf(row -> !row.attachable() || row.ingress() || awaited.contains(row.id()));
    Set<NodeId> here = new HashSet<>(Machine.nodes(desired));
    for (int i = 0; i < table.members().size() && !idle.isEmpty(); i++) {
      MemberRow member = table.members().get(i);
      if (here.contains(member.node())) {
        idle.removeIf(row -> member.addressOn(row.id()).isPresent());
      }
    }
    List<NetworkId> ids = idle.stream().map(NetworkRow::id).toList();
    NetworkTable busy = TableCorrections.without(table, Set.copyOf(ids));
    boolean unused = TableCorrections.withoutIdleIngress(busy).networks().isEmpty();
    return new DesiredNetworks(
        desired.swarm(), desired.self(), unused ? table.withNetworks(idle) : table, ids);
  }
}
