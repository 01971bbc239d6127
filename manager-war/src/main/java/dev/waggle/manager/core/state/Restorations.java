package dev.waggle.manager.core.state;

import dev.waggle.model.object.Cluster;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads and changes what a swarm knows about its restore from a backup. */
public final class Restorations {
  private Restorations() {}

  public static Optional<Cluster.Restoration> of(ClusterState state) {
    return state.cluster().flatMap(cluster -> cluster.bookkeeping().restoration());
  }

  public static void update(Draft draft, UnaryOperator<Cluster.Restoration> change) {
    Cluster cluster = draft.state().cluster().orElseThrow();
    Cluster.Bookkeeping internal = cluster.bookkeeping();
    draft.put(
        cluster.withBookkeeping(internal.withRestoration(internal.restoration().map(change))));
  }
}
