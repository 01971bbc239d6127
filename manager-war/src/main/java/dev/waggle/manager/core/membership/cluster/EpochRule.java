package dev.waggle.manager.core.membership.cluster;

import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.ManagerAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Each {@code --force-new-cluster} or restore starts a new epoch. This decides what a manager does
 * when its peers are in other epochs (R11 in the Raft design). If it has a leader it continues,
 * because no other epoch has that leader's writes. Otherwise any later epoch supersedes it, unless
 * that epoch is known to be a separate swarm.
 *
 * @param epoch this manager's epoch
 * @param knownForeign the epochs known to be separate swarms
 * @param leader whether this manager has a leader
 */
public record EpochRule(Epoch epoch, List<Epoch> knownForeign, Leader leader) {
  public static final String REMOVED =
      "This node was removed from the swarm. Leave it with \"docker swarm leave --force\", then"
          + " join again.";

  private static final Comparator<Epoch> ORDER =
      Comparator.comparingLong(Epoch::count).thenComparing(Epoch::nonce);

  public enum Leader {
    KNOWN,
    /** Lost within the last minute, so an election may still succeed. */
    JUST_LOST,
    NONE
  }

  /** The epoch status reported by the manager at the address {@code addr}. */
  public record PeerStatus(String addr, EpochStatus status) {}

  public boolean hasLeader() {
    return leader == Leader.KNOWN;
  }

  /** Returns why this manager must stop taking part in Raft; empty if it may continue. */
  public Optional<String> supersededReason(Collection<PeerStatus> peers) {
    if (hasLeader()) {
      return Optional.empty();
    }
    if (ofThisEpoch(peers).anyMatch(EpochStatus::removed)) {
      return Optional.of(REMOVED);
    }
    if (leader == Leader.JUST_LOST) {
      return Optional.empty();
    }
    List<Epoch> separate = foreignEpochs(peers);
    return peers.stream()
        .filter(other -> other.status().count() > epoch.count())
        .filter(other -> !separate.contains(other.status().epoch()))
        .findFirst()
        .map(other -> other.status().removed() ? REMOVED : recreatedMessage(other));
  }

  private String recreatedMessage(PeerStatus other) {
    return "The swarm was recreated with --force-new-cluster without this manager (manager "
        + other.addr()
        + " is in epoch "
        + other.status().count()
        + ", this one in epoch "
        + epoch.count()
        + "), or restored from a backup. To use the new swarm, run \"docker swarm leave --force\" here, which deletes this"
        + " manager's data, and join again; or demote this node in the new swarm, if it is a manager there."
        + " If this manager has newer data that you need, stop the managers of the new swarm,"
        + " then restart the managers of the old one: they continue without the new swarm.";
  }

  /**
   * Returns the epochs known to be separate swarms, sorted. The caller stores them, so that they do
   * not supersede this manager when it restarts without a leader.
   */
  public List<Epoch> foreignEpochs(Collection<PeerStatus> peers) {
    SortedSet<Epoch> separate = new TreeSet<>(ORDER);
    separate.addAll(knownForeign);
    ofThisEpoch(peers).forEach(peer -> separate.addAll(peer.foreignEpochs()));
    if (hasLeader() || ofThisEpoch(peers).anyMatch(EpochStatus::hasLeader)) {
      peers.stream()
          .map(other -> other.status().epoch())
          .filter(other -> other.count() >= epoch.count())
          .forEach(separate::add);
    }
    separate.remove(epoch);
    return List.copyOf(separate);
  }

  private Stream<EpochStatus> ofThisEpoch(Collection<PeerStatus> peers) {
    return peers.stream().map(PeerStatus::status).filter(other -> other.epoch().equals(epoch));
  }

  /** Returns a split-brain warning if a manager of another epoch has a leader, too. */
  public Optional<String> splitBrainWarning(Collection<PeerStatus> peers) {
    return peers.stream()
        .filter(other -> other.status().hasLeader() && !other.status().epoch().equals(epoch))
        .findFirst()
        .map(other ->
            "The swarm has split in two: manager "
                + other.addr()
                + " (epoch "
                + other.status().count()
                + ") and this manager (epoch "
                + epoch.count()
                + ") are in different swarms, because --force-new-cluster or waggle restore was run while they"
                + " could not reach each other. Keep one swarm: run \"docker swarm leave"
                + " --force\" on each node of the other, then join those nodes again.");
  }

  /**
   * Returns why {@code --force-new-cluster} is refused here: another manager has newer data, or a
   * leader. Managers of another swarm do not count.
   *
   * @param lastTerm of the last entry of this manager's log
   * @param lastIndex of that entry
   */
  public Optional<String> forceRefusal(
      Collection<PeerStatus> peers, long lastTerm, long lastIndex) {
    return peers.stream()
        .filter(other -> other.status().count() >= epoch.count())
        .filter(other -> !knownForeign.contains(other.status().epoch()))
        .flatMap(other -> refusalByPeer(other, lastTerm, lastIndex).stream())
        .findFirst();
  }

  /** Forbids a new epoch while a manager is locked, since it cannot report its log position. */
  public static Optional<String> lockedRefusal(Collection<ManagerAddress> locked) {
    return locked.stream()
        .findFirst()
        .map(other ->
            "manager "
                + other.addr()
                + " is online and locked, and may have newer data: unlock it, or stop it to"
                + " give up that data");
  }

  private Optional<String> refusalByPeer(PeerStatus other, long lastTerm, long lastIndex) {
    EpochStatus status = other.status();
    if (status.knowsLeader().isEmpty()) {
      return Optional.of(
          "manager "
              + other.addr()
              + " is online, but its version is too old to report whether it has a leader: nothing"
              + " was changed; upgrade or stop that manager first");
    }
    if (status.hasLeader()) {
      return Optional.of(
          "manager "
              + other.addr()
              + " is online and has a leader: its data would be lost. Nothing was changed; use"
              + " that swarm, or first run \"docker swarm leave --force\" on its managers");
    }
    boolean longer =
        status.lastTerm() != lastTerm
            ? status.lastTerm() > lastTerm
            : status.lastIndex() > lastIndex;
    return longer && status.epoch().equals(epoch)
        ? Optional.of(
            "manager "
                + other.addr()
                + " is online and has newer data than this one: nothing was changed; run"
                + " --force-new-cluster there")
        : Optional.empty();
  }
}
