package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Cluster.UnlockHandover;
import dev.waggle.model.spec.cluster.EncryptionConfig;
import dev.waggle.protocol.LockSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Manages the unlock key in the cluster state. */
public final class Autolock {

  /** Limits the earlier keys that still unlock a manager until the newest one is fetched. */
  private static final int MAX_HELD_KEYS = 8;

  private Autolock() {}

  /** Enables autolock in a new swarm, whose manager's disk is already encrypted with the key. */
  public static Command<ClusterId> enableAtInit(String key) {
    return commandFor(cluster -> withKeys(cluster, Optional.of(key), List.of(key)));
  }

  /** Enables autolock in a swarm whose only manager is the caller. Keeps an existing key. */
  public static Command<ClusterId> switchOn(String key) {
    return commandFor(cluster ->
        cluster.bookkeeping().unlockKey().isPresent() ? cluster : withNewKey(cluster, key));
  }

  /** Reinstates the current keys after the log was restored from an older file backup. */
  public static Command<ClusterId> restore(LockSetting current) {
    return commandFor(cluster -> withKeys(cluster, current.key(), current.heldKeys()));
  }

  private static Command<ClusterId> commandFor(UnaryOperator<Cluster> change) {
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            cluster -> {
              draft.put(change.apply(cluster).withUpdatedAt(context.wallClock()));
              return Verdict.accepted(cluster.id());
            });
  }

  /** Records that the operator has this key, which invalidates all earlier keys. */
  public static Command<ClusterId> recordFetch(String key) {
    return (draft, _) ->
        ClusterCommands.withCluster(
            draft,
            cluster -> {
              Cluster.Bookkeeping internal = cluster.bookkeeping();
              List<String> validKeys = internal.heldUnlockKeys();
              List<String> remaining =
                  internal.unlockKey().equals(Optional.of(key))
                      ? List.of()
                      : validKeys.subList(Math.max(0, validKeys.indexOf(key)), validKeys.size());
              if (!remaining.equals(validKeys)) {
                // Store 0 if this round has updated the cluster, since no client has that version.
                long readVersion = cluster.version().index();
                UnlockHandover handover =
                    new UnlockHandover(
                        remaining, draft.isCurrent(cluster, readVersion) ? readVersion : 0);
                draft.put(
                    cluster.withBookkeeping(internal.withUnlockHandover(Optional.of(handover))));
              }
              return Verdict.accepted(cluster.id());
            });
  }

  /**
   * Maps the version from before a recorded fetch to the current one. The fetch is recorded with a
   * delay, and must not make a script's next update fail as out of sequence.
   */
  static long effectiveVersion(Cluster cluster, long version) {
    long before =
        cluster
            .bookkeeping()
            .unlockHandover()
            .map(Cluster.UnlockHandover::versionBefore)
            .orElse(0L);
    return version > 0 && before == version ? cluster.version().index() : version;
  }

  /** For {@code docker info}; empty unless the newest key waits to be fetched. */
  public static Optional<String> warning(ClusterState state) {
    return state
        .cluster()
        .filter(cluster -> awaitsFetch(cluster.bookkeeping()))
        .map(cluster ->
            "WARNING: The new unlock key has not been fetched. Run \"docker swarm unlock-key\""
                + " and save it. Until then "
                + (LockSetting.of(cluster).key().isEmpty()
                    ? "the managers' keys are not encrypted."
                    : "the previous key unlocks the managers, too."));
  }

  private static boolean awaitsFetch(Cluster.Bookkeeping internal) {
    return !internal.unlockKey().stream().toList().containsAll(internal.heldUnlockKeys());
  }

  /** Applies an update's autolock settings. As in Docker, rotating needs autolock to be on. */
  static Cluster applyUpdate(Cluster cluster, boolean on, boolean rotate, DecisionContext context) {
    Cluster.Bookkeeping internal = cluster.bookkeeping();
    if (!on) {
      return withKeys(cluster, Optional.empty(), List.of());
    }
    return rotate || internal.unlockKey().isEmpty()
        ? withNewKey(cluster, UnlockKeys.generate(context::freshId))
        : withKeys(cluster, internal.unlockKey(), internal.heldUnlockKeys());
  }

  /**
   * Sets a new key and keeps the replaced one valid, since its fetch may not be recorded yet. The
   * oldest key is the only one that the operator certainly has, so it is never evicted.
   */
  private static Cluster withNewKey(Cluster cluster, String key) {
    List<String> validKeys = new ArrayList<>(cluster.bookkeeping().heldUnlockKeys());
    String replaced = cluster.bookkeeping().unlockKey().orElse("");
    if (!validKeys.contains(replaced)) {
      validKeys.add(replaced);
    }
    if (validKeys.size() > MAX_HELD_KEYS) {
      validKeys.remove(1);
    }
    return withKeys(cluster, Optional.of(key), validKeys);
  }

  private static Cluster withKeys(Cluster cluster, Optional<String> key, List<String> validKeys) {
    EncryptionConfig config = new EncryptionConfig(Optional.of(key.isPresent()), Extra.NONE);
    return cluster
        .withSpec(cluster.spec().withEncryptionConfig(config))
        .withBookkeeping(
            cluster
                .bookkeeping()
                .withUnlockKey(key)
                .withUnlockHandover(
                    validKeys.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new UnlockHandover(validKeys, 0))));
  }
}
