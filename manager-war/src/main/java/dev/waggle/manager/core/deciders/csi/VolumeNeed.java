package dev.waggle.manager.core.deciders.csi;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Volume;
import dev.waggle.model.spec.volume.Mount;
import java.util.Comparator;
import java.util.List;

/**
 * A mount of a cluster volume.
 *
 * @param candidates the named volume, or the volumes of the named group, sorted by name
 */
public record VolumeNeed(Mount mount, List<VolumeId> candidates) {
  public static final String GROUP = "group:";

  public static List<VolumeNeed> of(ClusterState state, RetainedSpec spec) {
    return spec.taskTemplate().containerOrEmpty().mountsOrEmpty().stream()
        .filter(Mount::isCluster)
        .map(mount -> new VolumeNeed(mount, named(state, mount.source().orElse(""))))
        .toList();
  }

  private static List<VolumeId> named(ClusterState state, String source) {
    return state.volumes().stream()
        .filter(volume ->
            source.equals(
                source.startsWith(GROUP)
                    ? GROUP + volume.spec().group().orElse("")
                    : volume.name()))
        .sorted(Comparator.comparing(Volume::name))
        .map(Volume::id)
        .toList();
  }
}
