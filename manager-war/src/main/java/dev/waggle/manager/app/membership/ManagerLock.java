package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.app.admission.ReachabilityCheck;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.membership.cluster.Autolock;
import dev.waggle.manager.core.membership.cluster.UnlockKeys;
import dev.waggle.manager.core.membership.raft.RaftStatus;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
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
 * This manager's side of autolock: keeps its keys as the swarm says, and waits for the unlock key
 * after a start. On the actions' thread, but for {@link #warning} and {@link #fetches}.
 */
final class ManagerLock implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ManagerLock.class.getName());

  private static final Duration JUST_NOW = Duration.ofSeconds(2);

  private static final String NEVER_FETCHED =
      "WARNING: This manager stopped before the unlock key of its new swarm was known to be fetched."
          + " If \"docker swarm init\" printed no key, run \"docker swarm leave --force\" and"
          + " create the swarm again.";

  private final NodeHome home;
  private final CurrentManager current;
  private final KeyFetches fetches = new KeyFetches();
  private Optional<ReachabilityCheck> greeter = Optional.empty();
  private volatile Optional<String> warning = Optional.empty();

  ManagerLock(NodeHome home, CurrentManager current) {
    this.home = home;
    this.current = current;
  }

  KeyFetches fetches() {
    return fetches;
  }

  /** Why the disk does not follow the state, or what else is wrong; for {@code docker info}. */
  Optional<String> warning() {
    return warning;
  }

  /** Tells the leader, whenever it asks, that this manager is locked; may be repeated. */
  void greet(NodeIdentity self) {
    if (greeter.isPresent()) {
      return;
    }
    try {
      greeter =
          Optional.of(
              ReachabilityCheck.saying(
                  LockedGreeting.of(
                      self.nodeId(),
                      Optional.of(self.epoch()).filter(any -> self.stage() != Stage.FORCING)),
                  Addressing.socketAddress(self.listeners().listen())));
      warning = Optional.of(NEVER_FETCHED).filter(any -> home.hasOnlyUnfetchedKey());
      LOG.log(
          Level.INFO,
          "this manager is locked; unlock it with: docker -H unix://"
              + home.socket()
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
   * @throws RejectedException in Docker's words if the node is not locked
   */
  void requireLocked() {
    if (!home.isLocked()) {
      current.stale(); // refuses where there is no manager
      throw new RejectedException(new ByEngine(EngineKind.CONFLICT, "swarm is not locked"));
    }
  }

  /**
   * @throws RejectedException in Docker's words; nothing has changed then
   */
  void unlock(String typed) {
    requireLocked();
    byte[] key =
        UnlockKeys.parse(typed)
            .orElseThrow(() -> new RejectedException(Rejection.badParameter("invalid key string")));
    if (!home.unlock(key)) {
      LOG.log(
          Level.WARNING,
          "cannot unlock: wrong key. A manager that was offline during a key rotation needs"
              + " the previous key");
      throw new RejectedException(
          new ByEngine(
              EngineKind.UNAUTHORIZED, "swarm could not be unlocked: invalid key provided"));
    }
    fetches.typed(UnlockKeys.text(key));
  }

  /** Lets the disk follow the state. A failure is a warning until a later call succeeds. */
  void follow() {
    noteFetches();
    boolean leads = current.thisNodeLeads(); // first: the state read after it is the newest
    boolean hasAll = leads || current.group().filter(ManagerLock::hasAll).isPresent();
    Optional<LockSetting> said =
        current.known().flatMap(ClusterState::cluster).map(LockSetting::of);
    try {
      said.ifPresent(setting -> follow(setting, leads, hasAll));
    } catch (RuntimeException e) {
      if (said.flatMap(LockSetting::key).or(() -> home.lockSetting().key()).isEmpty()) {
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

  private void noteFetches() {
    try {
      if (current.thisNodeLeads()) {
        fetches.note(key -> current.submit(Autolock.fetched(key)));
      }
    } catch (RejectedException e) {
      LOG.log(Level.DEBUG, "cannot note that the unlock key was fetched, retrying", e);
    }
  }

  private static boolean hasAll(RaftGroup log) {
    RaftStatus status = log.status();
    return log.wasInformedWithin(JUST_NOW) && status.appliedIndex() == status.lastIndex();
  }

  /**
   * A log that is replayed passes through settings of long ago, whose keys nobody has any more. If
   * it ends at one, it was put back from a backup: then the state follows the leader's disk, and
   * the other disks count on from the state's version.
   */
  private void follow(LockSetting said, boolean leads, boolean hasAll) {
    LockSetting kept = home.lockSetting();
    boolean sameKey = kept.key().equals(said.key());
    boolean putBack =
        (sameKey ? hasAll : leads) && (kept.isAfter(said) || kept.index() > said.index());
    if (putBack && !sameKey) {
      current.submit(Autolock.restore(kept));
      current.stale().cluster().map(LockSetting::of).ifPresent(home::keep);
    } else if ((putBack || said.isAfter(kept)) && home.keep(said)) {
      current.group().ifPresent(this::reseal);
    }
    warning = Optional.empty();
  }

  /** Nobody waits for it: the new unlock key counts already. */
  private void reseal(RaftGroup log) {
    log.reseal(ManagerStart.cipher(home))
        .exceptionally(
            failure -> {
              LOG.log(
                  Level.ERROR,
                  "cannot re-encrypt the Raft log; save the unlock key before you restart"
                      + " this manager: "
                      + failure.getMessage());
              return null;
            });
  }

  private void warn(String what) {
    Optional<String> now = Optional.of("WARNING: " + what);
    if (!now.equals(warning)) {
      LOG.log(Level.WARNING, what);
    }
    warning = now;
  }

  /** Frees the cluster port. */
  @Override
  public void close() {
    greeter.ifPresent(ReachabilityCheck::close);
    greeter = Optional.empty();
    warning = Optional.empty();
  }
}
