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
 * The port to this node's part in backups. Calls block; refusals are {@link
 * dev.waggle.manager.core.state.decision.RejectedException}.
 */
public interface BackupService {
  /** A backup that is not written yet: its state never changes. */
  interface Taken {
    /** Hands the file's bytes over, piece by piece. */
    void writeTo(Consumer<byte[]> file);
  }

  /** Takes a backup with every write that was acknowledged before this call. */
  Taken take(BackupRequest request, Proposals proposals);

  /** Keeps a part of a backup in memory, for {@link #restore}. */
  void receive(BackupPart part);

  /**
   * Makes this node the only manager of the received backup's swarm.
   *
   * @param proposals the request's, which tell the history who asks
   */
  RestoreReport restore(RestoreRequest request, Proposals proposals);

  /** The same, but as a {@link Rehearsal}. */
  RestoreReport rehearse(RestoreRequest request, Proposals proposals);

  /** Whose commands this node takes. */
  Followed followed();

  /** Lets this node's agent try a restored manager, unless its own swarm lives. */
  void follow(Followed.Call call);

  /** Makes this node follow the manager that the operator names. */
  void rejoin(RejoinRequest request);
}
