package dev.waggle.manager.core.agents.nettable;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.TableDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The messages for one update of the network table. Nodes with the same networks get the same
 * instance, so it is built and encoded once.
 */
final class TableMessages {
  private final SwarmTable table;
  private final Fence fence;
  private final boolean unhurried;
  private final Map<Change, Optional<Networks>> changes = new HashMap<>();
  private final Map<Whole, Networks> wholes = new HashMap<>();
  private final Map<Set<NetworkId>, TableDigest> digests = new HashMap<>();

  private record Change(Set<NetworkId> had, Set<NetworkId> has) {}

  private record Whole(Set<NetworkId> has, List<Integer> kept) {}

  TableMessages(SwarmTable table, Fence fence, boolean unhurried) {
    this.table = table;
    this.fence = fence;
    this.unhurried = unhurried;
  }

  /** Returns the changes for a node that has the previous step; empty if there are none. */
  Optional<Networks> change(Set<NetworkId> had, Set<NetworkId> has) {
    return changes.computeIfAbsent(
        new Change(had, has),
        key -> {
          List<String> removed = new ArrayList<>();
          NetworkTable put = table.changes(had, has, removed);
          return removed.isEmpty() && put.equals(NetworkTable.EMPTY)
              ? Optional.empty()
              : Optional.of(new Networks(fence, false, put, removed, List.of(), unhurried));
        });
  }

  /** Returns a new stream's table, without the buckets that match the node's digest. */
  Networks whole(Set<NetworkId> has, Optional<TableDigest> held) {
    List<Integer> kept =
        held.map(theirs -> digests.computeIfAbsent(has, table::digest).sameBuckets(theirs))
            .orElse(List.of());
    return wholes.computeIfAbsent(
        new Whole(has, kept),
        key ->
            new Networks(
                fence, true, table.whole(has, Set.copyOf(kept)), List.of(), kept, unhurried));
  }
}
