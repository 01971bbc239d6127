package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.app.admission.ReachabilityCheck;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.membership.cluster.Autolock;
import dev.waggle.manager.core.membership.cluster.UnlockKeys;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection.ByEngine;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Applies the swarm's autolock setting to the keys on disk, and unlocks them after a start.
 * Confined to the action thread, except for {@link #warning} and {@link #fetches}.
 */
final class ManagerLock implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ManagerLock.class.getName());

  private static final Duration MAX_STALENESS = Duration.ofSeconds(2);

  private static final String NEVER_FETCHED =
      "WARNING: This manager stopped before the unlock key of its new swarm was known to be fetched."
          + " If \"docker swarm init\" printed no key, run \"docker swarm leave --force\" and"
          + " create the swarm again.";

  private final DataDirectory dataDirectory;
  private final CurrentManager current;
  private final KeyFetches fetches = new KeyFetches();
  private Optional<ReachabilityCheck> greeter = Optional.empty();
  private volatile Optional<String> warning = Optional.empty();

  ManagerLock(DataDirectory dataDirectory, CurrentManager current) {
    this.dataDirectory = dataDirectory;
    this.current = current;
  }

  KeyFetches fetches() {
    return fetches;
  }

  /** Returns the current autolock problem, for {@code docker info}. */
  Optional<String> warning() {
    return warning;
  }

  /** Opens a listener that reports this manager as locked to the leader. Idempotent. */
  void announceLocked(NodeIdentity self) {
    if (greeter.isPresent()) {
      return;
    }
    try {
      greeter =
          Optional.of(
              ReachabilityCheck.withGreeting(
                  LockedGreeting.of(
                      self.nodeId(),
                      self.stage() != Stage.FORCING ? Optional.of(self.epoch()) : Optional.empty()),
                  Addressing.socketAddress(self.listeners().listen())));
      warning = dataDirectory.hasOnlyUnfetchedKey() ? Optional.of(NEVER_FETCHED) : Optional.empty();
      LOG.log(
          Level.INFO,
          "this manager is locked; unlock it with: docker -H unix://"
              + dataDirectory.socket()
              + " swarm unlock");
    } catch (IOException e) {
      warn(
          "This locked manager cannot listen on "
              + self.listeners().listen()
              + " to tell the other managers that it is locked, so they will replace its tasks: "
              + e.getMessage());
    }
  }

  /**
   * @throws RejectedException with Docker's message if the node is not locked
   */
  void requireLocked() {
    if (!dataDirectory.isLocked()) {
      current.stale(); // throws if this node is not a manager
      throw new RejectedException(new ByEngine(EngineKind.CONFLICT, "swarm is not locked"));
    }
  }

  /**
   * @throws RejectedException with Docker's message; the node is then unchanged
   */
  void unlock(String input) {
    requireLocked();
    byte[] key =
        UnlockKeys.parse(input)
            .orElseThrow(() -> RejectedException.badParameter("invalid key string"));
    if (!dataDirectory.unlock(key)) {
      LOG.log(
          Level.WARNING,
          "cannot unlock: wrong key. A manager that was offline during a key rotation needs"
              + " the previous key");
      throw new RejectedException(
          new ByEngine(
              EngineKind.UNAUTHORIZED, "swarm could not be unlocked: invalid key provided"));
    }
    fetches.onTyped(UnlockKeys.text(key));
  }

  /** Applies the state's setting to the disk. A failure is a warning until a retry succeeds. */
  void syncSetting() {
    recordFetches();
    boolean leads = current.thisNodeLeads(); // read first, so that the state is current
    boolean isCaughtUp = leads || current.group().filter(ManagerLock::isCaughtUp).isPresent();
    Optional<LockSetting> replicated =
        current.localState().flatMap(ClusterState::cluster).map(LockSetting::of);
    try {
      replicated.ifPresent(setting -> syncSetting(setting, leads, isCaughtUp));
    } catch (RuntimeException e) {
      if (replicated
          .flatMap(LockSetting::key)
          .or(() -> dataDirectory.lockSetting().key())
          .isEmpty()) {
        LOG.log(Level.DEBUG, "cannot note that autolock is still off, retrying", e);
        return;
      }
      warn(
          "This manager could not apply the swarm's autolock setting to its disk, and is"
              + " retrying. Keep the previous unlock key, if any, and also save the key that"
              + " \"docker swarm unlock-key\" prints. Cause: "
              + Objects.requireNonNullElse(e.getCause(), e).getMessage());
    }
  }

  private void recordFetches() {
    try {
      if (current.thisNodeLeads()) {
        fetches.drainDelivered(key -> current.submit(Autolock.recordFetch(key)));
      }
    } catch (RejectedException e) {
      LOG.log(Level.DEBUG, "cannot note that the unlock key was fetched, retrying", e);
    }
  }

  private static boolean isCaughtUp(RaftGroup log) {
    RaftStatus status = log.status();
    return log.wasCaughtUpWithin(MAX_STALENESS) && status.appliedIndex() == status.lastIndex();
  }

  /**
   * Applies the replicated setting unless it is older than the one on disk, as during a log replay.
   * If it is still older at the end of the log, the log was restored from a file backup. The leader
   * then writes its disk's setting to the state, and the others adopt the state's version.
   */
  private void syncSetting(LockSetting replicated, boolean leads, boolean isCaughtUp) {
    LockSetting onDisk = dataDirectory.lockSetting();
    boolean sameKey = onDisk.key().equals(replicated.key());
    boolean logRestored =
        (sameKey ? isCaughtUp : leads)
            && (onDisk.isAfter(replicated) || onDisk.index() > replicated.index());
    if (logRestored && !sameKey) {
      current.submit(Autolock.restore(onDisk));
      current.stale().cluster().map(LockSetting::of).ifPresent(dataDirectory::applyLockSetting);
    } else if ((logRestored || replicated.isAfter(onDisk))
        && dataDirectory.applyLockSetting(replicated)) {
      current.group().ifPresent(this::reencrypt);
    }
    warning = Optional.empty();
  }

  /** Re-encrypts the log in the background. The new unlock key is already in effect. */
  private void reencrypt(RaftGroup log) {
    log.reseal(ManagerStart.cipher(dataDirectory))
        .exceptionally(failure -> {
          LOG.log(
              Level.ERROR,
              "cannot re-encrypt the Raft log; save the unlock key before you restart"
                  + " this manager: "
                  + failure.getMessage());
          return null;
        });
  }

  private void warn(String problem) {
    Optional<String> next = Optional.of("WARNING: " + problem);
    if (!next.equals(warning)) {
      LOG.log(Level.WARNING, problem);
    }
    warning = next;
  }

  /** Frees the cluster port. */
  @Override
  public void close() {
    greeter.ifPresent(ReachabilityCheck::close);
    greeter = Optional.empty();
    warning = Optional.empty();
  }
}
