package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.agents.nettable.SwarmTable.Leaving;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Tracks what one stream has been sent of the network table. */
final class TableFeed {
  private final Optional<TableDigest> nodeDigest;

  /** The node's stopping tasks that it was told are drained: no node sends them new connections. */
  private final Set<String> drained = new HashSet<>();

  private Optional<Set<NetworkId>> networks = Optional.empty();
  private long fullTableIndex = Long.MAX_VALUE;
  private long sentIndex;

  TableFeed(Optional<TableDigest> nodeDigest) {
    this.nodeDigest = nodeDigest;
  }

  /**
   * Returns the whole table on the first call, and later its changes, if any.
   *
   * @param current the node's networks
   * @param leaving its own leaving members, by their ids
   */
  Optional<Networks> next(
      TableMessages messages, Set<NetworkId> current, Map<String, Leaving> leaving) {
    Optional<Networks> message =
        networks.isEmpty()
            ? Optional.of(messages.fullTable(current, nodeDigest))
            : messages.change(networks.get(), current);
    networks = Optional.of(current);
    drained.retainAll(leaving.keySet());
    if (message.isPresent()) {
      sentIndex = message.get().fence().index();
      fullTableIndex = Math.min(fullTableIndex, sentIndex);
    }
    return message.map(this::withDrained);
  }

  /**
   * Copies the shared message if it updates a drained task's row, so that the task stays drained.
   */
  private Networks withDrained(Networks shared) {
    List<MemberRow> rows = shared.put().members();
    if (drained.isEmpty() || rows.stream().noneMatch(row -> drained.contains(row.id()))) {
      return shared;
    }
    List<MemberRow> own =
        rows.stream()
            .map(row ->
                drained.contains(row.id())
                    ? row.withTrafficState(MemberRow.TrafficState.DRAINED)
                    : row)
            .toList();
    return shared.withMembers(own);
  }

  /** Returns the networks in the last table sent. */
  Set<NetworkId> networks() {
    return networks.orElse(Set.of());
  }

  /** Returns whether the table with that index was sent on this stream. */
  boolean hasSent(long applied) {
    return applied >= fullTableIndex;
  }

  /** Returns whether a node that has applied that index is up to date. */
  boolean isNewest(long applied) {
    return applied >= sentIndex;
  }

  /** Returns a message with the node's stopping members that are newly drained, if any. */
  Optional<Networks> drainNotice(
      Collection<Leaving> leaving, Predicate<Leaving> isDrained, Fence fence) {
    List<MemberRow> rows =
        leaving.stream()
            .filter(one -> !drained.contains(one.row().id()) && isDrained.test(one))
            .map(one -> one.row().withTrafficState(MemberRow.TrafficState.DRAINED))
            .toList();
    rows.forEach(row -> drained.add(row.id()));
    return rows.isEmpty()
        ? Optional.empty()
        : Optional.of(new Networks(fence, false, NetworkTable.EMPTY.withMembers(rows), List.of()));
  }
}
