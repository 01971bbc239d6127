package dev.waggle.protocol.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Network;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * One node's view of overlay networks: ingress, the attachable networks and those of the tasks on
 * its machine, with their services and members. Rows of services and members may name further
 * networks, which the node ignores.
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
   * @param put rows that are new, or replace those with the same ids
   * @param removed ids of rows of any kind
   */
  public NetworkTable apply(NetworkTable put, Collection<String> removed) {
    return new NetworkTable(
        apply(nodes, put.nodes, removed, row -> row.id().value()),
        apply(networks, put.networks, removed, row -> row.id().value()),
        apply(services, put.services, removed, row -> row.id().value()),
        apply(members, put.members, removed, MemberRow::id),
        apply(localNetworks, put.localNetworks, removed, Network::key));
  }

  private static <T> List<T> apply(
      List<T> current, List<T> put, Collection<String> removed, Function<T, String> id) {
    if (put.isEmpty() && removed.isEmpty()) {
      return current;
    }
    Map<String, Optional<T>> edits = new TreeMap<>();
    removed.forEach(one -> edits.put(one, Optional.empty()));
    put.forEach(row -> edits.put(id.apply(row), Optional.of(row)));
    List<T> sorted = sorted(current, id);
    List<T> rows = new ArrayList<>(sorted.size() + put.size());
    int next = 0;
    for (Map.Entry<String, Optional<T>> edit : edits.entrySet()) {
      int at = lowerBound(sorted, next, edit.getKey(), id);
      rows.addAll(sorted.subList(next, at));
      edit.getValue().ifPresent(rows::add);
      next = at < sorted.size() && id.apply(sorted.get(at)).equals(edit.getKey()) ? at + 1 : at;
    }
    rows.addAll(sorted.subList(next, sorted.size()));
    return rows;
  }

  private static <T> List<T> sorted(List<T> rows, Function<T, String> id) {
    String last = "";
    for (T row : rows) {
      String key = id.apply(row);
      if (key.compareTo(last) <= 0) {
        Map<String, T> byId = new TreeMap<>();
        rows.forEach(one -> byId.put(id.apply(one), one));
        return List.copyOf(byId.values());
      }
      last = key;
    }
    return rows;
  }

  /** Binary search: the first index from {@code low} whose id is at least {@code key}. */
  private static <T> int lowerBound(List<T> sorted, int low, String key, Function<T, String> id) {
    int from = low;
    int to = sorted.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (id.apply(sorted.get(middle)).compareTo(key) < 0) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }
}
