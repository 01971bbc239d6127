package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Volume;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Applies the filters of {@code GET /volumes} to cluster volumes. Docker does not, so there a
 * script that removes a filtered list of volumes deletes all cluster volumes.
 */
public final class VolumeList {
  private VolumeList() {}

  /** Applies filters that the engine has validated. No volume is dangling: prune skips them. */
  public static List<Volume> of(ClusterState state, Map<String, List<String>> filters) {
    FilteredList list = new FilteredList(filters);
    if (!list.any("dangling", Set.of("0", "false")::contains)) {
      return List.of();
    }
    return state.volumes().stream()
        .filter(volume -> list.any("name", regex -> BoundedMatch.finds(regex, volume.name())))
        .filter(volume ->
            list.any("driver", name -> List.of(name, name + ":latest").contains(volume.plugin())))
        .filter(volume -> list.exactLabels("label", volume.bookkeeping().labels()))
        .toList();
  }
}
