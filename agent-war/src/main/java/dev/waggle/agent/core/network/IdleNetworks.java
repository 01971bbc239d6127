package dev.waggle.agent.core.network;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.NetworkRow;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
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
   * The site with its idle networks named, and without ingress if all else is idle.
   *
   * @param awaited the networks that a client is putting a container on
   */
  public static Site marked(Site site, Set<NetworkId> awaited) {
    NetworkTable table = site.table();
    // The node that maintains a shared kernel does not hear the clients of the others.
    if (table.nodes().stream()
        .filter(Machine.has(site))
        .anyMatch(node -> node.reachable() && !node.id().equals(site.self()))) {
      return site;
    }
    List<NodeId> here = Machine.nodes(site);
    Set<NetworkId> used = new HashSet<>(awaited);
    table.members().stream()
        .filter(member -> here.contains(member.node()))
        .flatMap(member -> member.addresses().stream())
        .map(MemberRow.Address::network)
        .forEach(used::add);
    List<NetworkRow> idle =
        table.networks().stream()
            .filter(row -> row.attachable() && !row.ingress() && !used.contains(row.id()))
            .toList();
    List<NetworkId> ids = idle.stream().map(NetworkRow::id).toList();
    NetworkTable busy = TableCorrections.without(table, Set.copyOf(ids));
    boolean unused = TableCorrections.needed(busy).networks().isEmpty();
    return new Site(site.swarm(), site.self(), unused ? table.withNetworks(idle) : table, ids);
  }
}
