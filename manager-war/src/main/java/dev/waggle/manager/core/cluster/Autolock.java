package dev.waggle.manager.core.cluster;

import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.decision.Verdict;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.ClusterSpec;
import dev.waggle.model.spec.EncryptionConfig;
import java.util.Optional;

/**
 * The swarm's side of autolock: whether there is an unlock key, and which. A manager of an older
 * version would keep that key, and all else, open on its disk: so the two never meet.
 */
public final class Autolock {

  private Autolock() {}

  /** For a swarm whose only manager is the one that asks. A key that is there stays. */
  public static Command<ClusterId> switchOn(String key) {
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            cluster -> {
              draft.put(
                  with(cluster, cluster.bookkeeping().unlockKey().or(() -> Optional.of(key)))
                      .withUpdatedAt(context.wallClock()));
              return Verdict.accepted(cluster.id());
            });
  }

  /** For a log that was put back from a backup: the key of today, or none, holds again. */
  public static Command<ClusterId> restore(Optional<String> key) {
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            cluster -> {
              Cluster restored = with(cluster, key).withUpdatedAt(context.wallClock());
              draft.put(restored);
              return Verdict.accepted(cluster.id());
            });
  }

  /** The cluster after an update. A rotation without autolock means nothing, as with Docker. */
  static Cluster updated(Cluster cluster, boolean on, boolean rotate, DecisionContext context) {
    Optional<String> kept = cluster.bookkeeping().unlockKey().filter(key -> !rotate);
    return with(
        cluster,
        on ? kept.or(() -> Optional.of(UnlockKeys.fresh(context::freshId))) : Optional.empty());
  }

  private static Cluster with(Cluster cluster, Optional<String> key) {
    EncryptionConfig config = new EncryptionConfig(Optional.of(key.isPresent()), Extra.NONE);
    return cluster
        .withSpec(cluster.spec().withEncryptionConfig(config))
        .withBookkeeping(cluster.bookkeeping().withUnlockKey(key));
  }

  /** Why the swarm cannot have this spec; empty if it can. */
  static Optional<Rejection> refusal(ClusterState state, ClusterSpec sent) {
    return sent.autoLockManagers() && !isOn(state)
        ? OlderManagers.among(OlderManagers.mayLead(state), OlderManagers.AUTOLOCK)
        : Optional.empty();
  }

  private static boolean isOn(ClusterState state) {
    return state.cluster().flatMap(cluster -> cluster.bookkeeping().unlockKey()).isPresent();
  }
}
