package dev.waggle.model.object.node;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.policy.LocalData;
import java.util.List;

/**
 * A move of pinned data away from a node. While it exists, no task may mount the data.
 *
 * @param id new for each attempt, so that an earlier one cannot commit
 * @param items the names of volumes and the paths of binds, first the one that was asked for
 * @param paths all host paths of the items, also those that a volume's options bind
 */
public record DataMove(
    String id, NodeId to, String toName, List<String> items, List<String> paths) {
  public DataMove {
    items = Copies.of(items);
    paths = Copies.of(paths);
  }

  public List<LocalData> data() {
    return items.stream().map(LocalData::named).toList();
  }

  /** Such as {@code volume shop_data to host3}. */
  public String dataAndTarget() {
    return LocalData.named(items.getFirst()).kindAndName() + " to " + toName;
  }

  /** Whether the data is an item, contains one, or lies within one. */
  public boolean touches(LocalData data) {
    return items.contains(data.source())
        || data.path()
            .filter(own -> paths.stream().anyMatch(path -> LocalData.overlap(own, path)))
            .isPresent();
  }
}
