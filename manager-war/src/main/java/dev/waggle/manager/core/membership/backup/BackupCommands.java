package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.membership.cluster.Autolock;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.Rehearsals;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.object.Cluster;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Commands that record backups and restores in the cluster object, where the history sees them. */
public final class BackupCommands {
  private static final int MIN_PASSPHRASE = 8;
  private static final int MAX_PASSPHRASE = 1024;

  private BackupCommands() {}

  /** Records a backup. Refused if there is no secret to encrypt it with. */
  public static Command<ClusterId> recordBackup(BackupRequest request) {
    return Command.of(
        ClusterId::new,
        (draft, context) ->
            secret(request, draft.state())
                .then(_ ->
                    updateBookkeeping(
                        draft,
                        internal ->
                            internal
                                .withBackedUpAt(Optional.of(context.wallClock()))
                                .withEarlierBackupAt(
                                    request.confirms()
                                        ? Optional.of(internal.lastBackup())
                                        : Optional.empty()))));
  }

  /** Confirms that the last backup was written completely. Idempotent. */
  public static Command<ClusterId> confirmWritten() {
    return Command.of(
        ClusterId::new,
        (draft, _) ->
            updateBookkeeping(draft, internal -> internal.withEarlierBackupAt(Optional.empty())));
  }

  private static Verdict<ClusterId> updateBookkeeping(
      Draft draft, UnaryOperator<Cluster.Bookkeeping> change) {
    if (draft.state().cluster().isEmpty()) {
      return Verdict.refused(Rejection.unavailable(LocalSwarm.MANAGER_NOT_READY));
    }
    Cluster cluster = draft.state().cluster().get();
    draft.put(cluster.withBookkeeping(change.apply(cluster.bookkeeping())));
    return Verdict.accepted(cluster.id());
  }

  /** The passphrase, or else an unlock key that the operator is known to have. */
  public static Verdict<String> secret(BackupRequest request, ClusterState state) {
    if (state.cluster().isEmpty()) {
      return Verdict.refused(Rejection.unavailable(LocalSwarm.MANAGER_NOT_READY));
    }
    if (state.cluster().get().isRehearsal()) {
      return Verdict.refused(Rehearsals.refusal("it cannot be backed up"));
    }
    if (request.passphrase().isPresent()) {
      String text = request.passphrase().get();
      return text.length() < MIN_PASSPHRASE || text.length() > MAX_PASSPHRASE
          ? refused(
              "the passphrase must have "
                  + MIN_PASSPHRASE
                  + " to "
                  + MAX_PASSPHRASE
                  + " characters")
          : Verdict.accepted(text);
    }
    if (Autolock.warning(state).isPresent()) {
      return refused(
          "the new unlock key has not been fetched: run \"docker swarm unlock-key\" and save it, then take the backup");
    }
    return state
        .cluster()
        .flatMap(cluster -> cluster.bookkeeping().unlockKey())
        .map(Verdict::accepted)
        .orElseGet(
            () -> refused("autolock is off, so the swarm has no unlock key: give a passphrase"));
  }

  private static Verdict<String> refused(String why) {
    return Verdict.refused(Rejection.badParameter(why));
  }

  /** Records the time at which the restored manager began to lead. Idempotent. */
  public static Command<ClusterId> recordRestore() {
    return (draft, context) -> {
      if (draft
          .state()
          .cluster()
          .flatMap(one -> one.bookkeeping().restoration())
          .filter(was -> was.restoredAt().isEmpty())
          .isPresent()) {
        // A checkout's record from after the backup must not make its values pass for old copies.
        draft.state().stackValues().forEach(values -> draft.put(values.withId(context.freshId())));
      }
      Restorations.update(
          draft,
          was -> was.withRestoredAt(was.restoredAt().or(() -> Optional.of(context.wallClock()))));
      return confirmWritten().decide(draft, context); // a backup cannot hold its own confirmation
    };
  }

  /** Notes that the backup's swarm still runs, with a manager at that host and port. */
  public static Command<ClusterId> recordOriginalRunning(String addr) {
    return (draft, _) -> {
      Restorations.update(draft, was -> was.withOriginalManager(Optional.of(addr)));
      return Verdict.accepted(draft.state().cluster().orElseThrow().id());
    };
  }
}
