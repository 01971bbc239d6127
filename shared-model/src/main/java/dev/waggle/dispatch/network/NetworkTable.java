package dev.waggle.dispatch.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Network;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * All that one node must know of overlay networks: ingress, the attachable networks and those of
 * the tasks on its machine, with all that is on them. Rows of services and members may name further
 * networks, which the node passes over.
 *
 * @param localNetworks the attachable networks with a local driver, such as macvlan; a node creates
 *     one for its first standalone container
 */
@RecordBuilder
public record NetworkTable(
    List<NodeRow> nodes,
    List<NetworkRow> networks,
    List<ServiceRow> services,
    List<MemberRow> members,
    List<Network> localNetworks)
    implements NetworkTableBuilder.With {
  public static final NetworkTable EMPTY =
      new NetworkTable(List.of(), List.of(), List.of(), List.of());

  public NetworkTable {
    nodes = Copies.of(nodes);
    networks = Copies.of(networks);
    services = Copies.of(services);
    members = Copies.of(members);
    localNetworks = Copies.of(localNetworks);
  }

  /** With overlay networks only. */
  public NetworkTable(
      List<NodeRow> nodes,
      List<NetworkRow> networks,
      List<ServiceRow> services,
      List<MemberRow> members) {
    this(nodes, networks, services, members, List.of());
  }

  /**
   * The table after a change, its rows in the order of their ids.
   *
   * @param put rows that are new, or take the place of those with their ids
   * @param removed ids of rows of any kind
   */
  public NetworkTable changed(NetworkTable put, Collection<String> removed) {
    return new NetworkTable(
        changed(nodes, put.nodes, removed, row -> row.id().value()),
        changed(networks, put.networks, removed, row -> row.id().value()),
        changed(services, put.services, removed, row -> row.id().value()),
        changed(members, put.members, removed, MemberRow::id),
        changed(localNetworks, put.localNetworks, removed, Network::key));
  }

  private static <T> List<T> changed(
      List<T> held, List<T> put, Collection<String> removed, Function<T, String> id) {
    if (put.isEmpty() && removed.isEmpty()) {
      return held;
    }
    Map<String, T> rows = new TreeMap<>();
    held.forEach(row -> rows.put(id.apply(row), row));
    removed.forEach(rows::remove);
    put.forEach(row -> rows.put(id.apply(row), row));
    return List.copyOf(rows.values());
  }
}
