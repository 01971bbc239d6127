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
  private final Map<ChangeKey, Optional<Networks>> changes = new HashMap<>();
  private final Map<FullKey, Networks> fullTables = new HashMap<>();
  private final Map<Set<NetworkId>, TableDigest> digests = new HashMap<>();

  private record ChangeKey(Set<NetworkId> previous, Set<NetworkId> current) {}

  private record FullKey(Set<NetworkId> current, List<Integer> sameBuckets) {}

  TableMessages(SwarmTable table, Fence fence, boolean unhurried) {
    this.table = table;
    this.fence = fence;
    this.unhurried = unhurried;
  }

  /** Returns the changes for a node that has the previous step; empty if there are none. */
  Optional<Networks> change(Set<NetworkId> previous, Set<NetworkId> current) {
    return changes.computeIfAbsent(
        new ChangeKey(previous, current),
        _ -> {
          List<String> removed = new ArrayList<>();
          NetworkTable put = table.changes(previous, current, removed);
          return removed.isEmpty() && put.equals(NetworkTable.EMPTY)
              ? Optional.empty()
              : Optional.of(new Networks(fence, false, put, removed, List.of(), unhurried));
        });
  }

  /** Returns a new stream's table, without the buckets that match the node's digest. */
  Networks fullTable(Set<NetworkId> current, Optional<TableDigest> nodeDigest) {
    List<Integer> sameBuckets =
        nodeDigest
            .map(theirs -> digests.computeIfAbsent(current, table::digest).sameBuckets(theirs))
            .orElse(List.of());
    return fullTables.computeIfAbsent(
        new FullKey(current, sameBuckets),
        _ ->
            new Networks(
                fence,
                true,
                table.fullTable(current, Set.copyOf(sameBuckets)),
                List.of(),
                sameBuckets,
                unhurried));
  }
}
