package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.api.BackupPart;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.protocol.Followed;
import java.util.function.Consumer;

/**
 * Takes and restores backups on this node. Calls block; refusals are {@link
 * dev.waggle.manager.core.state.decision.RejectedException}.
 */
public interface BackupService {
  /** An immutable backup that is ready to be written. */
  interface PreparedBackup {
    /** Hands the file's bytes over, piece by piece. */
    void writeTo(Consumer<byte[]> file);
  }

  /** Takes a backup with every write that was acknowledged before this call. */
  PreparedBackup take(BackupRequest request, Proposals proposals);

  /** Keeps a part of a backup in memory, for {@link #restore}. */
  void receive(BackupPart part);

  /**
   * Makes this node the only manager of the received backup's swarm.
   *
   * @param proposals attributes the restore to the caller in the history
   */
  RestoreReport restore(RestoreRequest request, Proposals proposals);

  /** Restores the received backup as a dry run that contacts no node; see {@link Rehearsal}. */
  RestoreReport rehearse(RestoreRequest request, Proposals proposals);

  /** Returns the epoch and the managers that this node follows. */
  Followed followed();

  /** Lets this node's agent connect to a restored manager, unless its own swarm still runs. */
  void follow(Followed.Call call);

  /** Makes this node follow the manager that the operator names. */
  void rejoin(RejoinRequest request);
}
