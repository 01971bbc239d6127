package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.object.Cluster;
import java.util.List;
import java.util.Optional;

/** The recoveries of lost nodes that the cluster remembers, the latest first. */
public final class Recoveries {

  private Recoveries() {}

  public static List<Recovery> all(ClusterState state) {
    return state.cluster().flatMap(cluster -> cluster.bookkeeping().recoveries()).orElse(List.of());
  }

  public static void store(Draft draft, List<Recovery> all) {
    if (!all.equals(all(draft.state()))) {
      Cluster cluster = draft.state().cluster().orElseThrow();
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withRecoveries(Optional.of(all))));
    }
  }
}
