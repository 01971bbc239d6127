package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.lifecycle.NodeAction;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.CopyLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.DropLogCopy;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenKeys;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.PutLogBack;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRenewed;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRole;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SetLogAside;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.sim.manager.SimLog;
import java.util.Optional;

/** A node's simulated data directory. Each change is atomic and durable. */
public final class SimDataDirectory {
  private Optional<NodeIdentity> identity = Optional.empty();
  private Optional<NodeCredentials> credentials = Optional.empty();
  private Optional<PendingJoin> join = Optional.empty();
  private Optional<StoredLog> log = Optional.empty();
  private Optional<Copy> copy = Optional.empty();
  private boolean locked;

  /** One directory of log files. A log that is fetched again is another object. */
  public static final class StoredLog {
    private final SimLog of;
    private ClusterState applied;
    private boolean damaged;

    public StoredLog(SimLog of, ClusterState applied) {
      this.of = of;
      this.applied = applied;
    }

    public SimLog of() {
      return of;
    }

    /** Returns the last applied state. The log may hold later entries. */
    public ClusterState applied() {
      return applied;
    }

    public void keep(ClusterState state) {
      applied = state;
    }

    boolean isDamaged() {
      return damaged;
    }

    public void damage() {
      damaged = true;
    }
  }

  private record Copy(NodeIdentity identity, Optional<StoredLog> log) {}

  public Optional<NodeIdentity> identity() {
    return identity;
  }

  public Optional<String> raftId() {
    return identity.flatMap(NodeIdentity::raftMember).map(RaftMembership::raftId);
  }

  public Optional<NodeCredentials> credentials() {
    return credentials;
  }

  Optional<PendingJoin> pendingJoin() {
    return join;
  }

  public Optional<StoredLog> log() {
    return log;
  }

  public void keep(StoredLog next) {
    log = Optional.of(next);
  }

  public void loseLog() {
    log = Optional.empty();
  }

  public boolean isLocked() {
    return locked;
  }

  /** Locks a member's directory until the next unlock, as autolock does. */
  public void lock() {
    locked = identity.isPresent();
  }

  public void store(NodeIdentity self, NodeCredentials held) {
    identity = Optional.of(self);
    credentials = Optional.of(held);
    join = Optional.empty();
  }

  void change(NodeAction action) {
    if (action instanceof SaveJoin save) {
      join = Optional.of(save.join());
    } else if (action instanceof Install install) {
      store(install.identity(), install.credentials());
    } else if (action instanceof Save save) {
      identity = Optional.of(save.identity());
    } else if (action instanceof SaveRenewed save) {
      store(save.identity(), save.credentials());
    } else if (action instanceof SaveRole save) {
      store(save.identity(), save.credentials());
      deleteLogs();
    } else if (action instanceof Wipe) {
      identity = Optional.empty();
      credentials = Optional.empty();
      join = Optional.empty();
      locked = false;
      deleteLogs();
    } else if (action instanceof OpenKeys) {
      if (!locked) {
        throw new RejectedException(Rejection.conflict("swarm is not locked"));
      }
      locked = false;
    } else {
      changeLog(action);
    }
  }

  private void changeLog(NodeAction action) {
    if (action instanceof SetLogAside) {
      deleteLogs();
    } else if (action instanceof CopyLog keep) {
      if (keep.identity().stage() != Stage.FORCING || copy.isEmpty()) {
        copy = Optional.of(new Copy(keep.identity(), log));
      }
    } else if (action instanceof PutLogBack) {
      identity = copy.map(Copy::identity).or(() -> identity);
      log = copy.map(Copy::log).orElse(log);
      copy = Optional.empty();
    } else if (action instanceof DropLogCopy) {
      copy = Optional.empty();
    } else {
      throw new AssertionError("no such action: " + action);
    }
  }

  private void deleteLogs() {
    log = Optional.empty();
    copy = Optional.empty();
  }
}
