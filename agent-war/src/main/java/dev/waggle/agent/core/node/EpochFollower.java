package dev.waggle.agent.core.node;

import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RefusedRestores.Refusal;
import dev.waggle.protocol.RefusedRestores.WayBack;
import dev.waggle.protocol.RestoredManager;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides which epoch the agent follows. Each restore or recreation of the swarm starts an epoch,
 * and this node's manager WAR records on disk which restores it refuses. Not thread-safe.
 */
public final class EpochFollower {
  private static final long READ_MILLIS = 1_000;
  private static final long SAVE_MILLIS = 10_000;

  private final NodeTasks tasks;
  private Optional<RefusedRestores> refusedRestores = Optional.empty();
  private Optional<RestoredManager> pendingRestore = Optional.empty();
  private final Map<String, Long> epochByManager = new HashMap<>();
  private OptionalLong laterEpoch = OptionalLong.empty();
  private long readAtMillis = Long.MIN_VALUE;
  private long saveAtMillis = Long.MIN_VALUE;

  /**
   * The managers that the session may use from now on.
   *
   * @param switchTo set if the node goes back to an earlier epoch: it then knows only this manager
   * @param effects the changes to store in that case
   */
  public record Choice(
      EpochFilter follows, Optional<ManagerAddress> switchTo, List<Effect> effects) {}

  /**
   * The epoch that the node names when it asks for a session; empty if any will do. A manager of a
   * later epoch refuses the session.
   *
   * @param byAddress overrides for single managers, by address
   */
  public record EpochFilter(OptionalLong defaultEpoch, Map<String, OptionalLong> byAddress) {
    public static final EpochFilter ANY = new EpochFilter(OptionalLong.empty(), Map.of());

    public OptionalLong at(ManagerAddress manager) {
      return byAddress.getOrDefault(manager.addr(), defaultEpoch);
    }
  }

  public EpochFollower(NodeTasks tasks) {
    this.tasks = tasks;
  }

  public void onLaterEpoch(long epoch, ManagerAddress by, Tick now) {
    epochByManager.put(by.addr(), epoch);
    if (refusal(epoch).isEmpty()) {
      laterEpoch = OptionalLong.of(epoch);
      tasks.refusedByLaterEpoch(now);
    }
  }

  /** Records a message from the leader. Returns its epoch if it is time to save that to disk. */
  public OptionalLong onLeaderMessage(Tick now) {
    Optional<Fence> current = tasks.work().highest();
    if (current.isEmpty() || tasks.sequence() <= 0 || now.millis() < saveAtMillis) {
      return OptionalLong.empty();
    }
    saveAtMillis = now.millis() + SAVE_MILLIS;
    return OptionalLong.of(current.get().epoch());
  }

  /** Whether {@link #setRestores} must precede the next {@link #chooseManagers}. */
  public boolean isReadDue(boolean inSwarm, Tick now) {
    return now.millis() >= readAtMillis || inSwarm != refusedRestores.isPresent();
  }

  /** Sets the refused and the pending restores from the disk. Both are empty outside a swarm. */
  public void setRestores(
      Optional<RefusedRestores> refusals, Optional<RestoredManager> pending, Tick now) {
    readAtMillis = now.millis() + READ_MILLIS;
    refusedRestores = refusals;
    pendingRestore = pending;
    if (refusals.isEmpty()) {
      epochByManager.clear();
    }
  }

  /**
   * Picks the managers to follow. Lowers the fence if the node goes back to an earlier epoch.
   *
   * @param ownEpoch of the node's identity; empty outside a swarm
   */
  public Choice chooseManagers(Optional<Long> ownEpoch, Tick now) {
    if (laterEpoch.isPresent() && refusal(laterEpoch.getAsLong()).isPresent()) {
      laterEpoch = OptionalLong.empty();
      tasks.stayInEpoch();
    }
    Optional<WayBack> back =
        tasks.work().highest().flatMap(current -> refusal(current.epoch())).flatMap(Refusal::back);
    List<Effect> effects = back.map(way -> tasks.revertToEpoch(way.epoch())).orElse(List.of());
    OptionalLong required = requiredEpoch(ownEpoch, now);
    EpochFilter follows =
        required.isPresent()
            ? new EpochFilter(required, Map.of())
            : anyUnrefusedEpoch(ownEpoch.orElse(0L));
    return new Choice(follows, back.map(WayBack::manager), effects);
  }

  /** If a later epoch was refused, accepts a later one only from managers known to have another. */
  private EpochFilter anyUnrefusedEpoch(long ownEpoch) {
    long current = tasks.work().highest().map(Fence::epoch).orElse(ownEpoch);
    if (refusedRestores.stream()
        .flatMap(all -> all.epochs().stream())
        .noneMatch(epoch -> epoch > current)) {
      return new EpochFilter(restoredEpoch(), Map.of());
    }
    return new EpochFilter(
        OptionalLong.of(current),
        epochByManager.entrySet().stream()
            .filter(offer -> refusal(offer.getValue()).isEmpty())
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, _ -> restoredEpoch())));
  }

  /**
   * Whether a message would take the node into an epoch that it has refused since it asked for the
   * session.
   *
   * @param stored reads the refusals from disk; only called at a change of epochs
   */
  public boolean rejects(ManagerMessage message, Supplier<RefusedRestores> stored) {
    Optional<Long> epoch = fenceOf(message).map(Fence::epoch);
    if (epoch.isEmpty() || epoch.equals(tasks.work().highest().map(Fence::epoch))) {
      return false;
    }
    refusedRestores = Optional.of(stored.get());
    return refusal(epoch.get()).isPresent();
  }

  private static Optional<Fence> fenceOf(ManagerMessage message) {
    if (message instanceof ManagerMessage.Complete complete) {
      return Optional.of(complete.set().fence());
    }
    return message instanceof ManagerMessage.Networks table
        ? Optional.of(table.fence())
        : Optional.empty();
  }

  /** A swarm recreated on this node is followed at once, unless that restore was refused. */
  private OptionalLong requiredEpoch(Optional<Long> ownEpoch, Tick now) {
    OptionalLong required = tasks.requiredEpoch(now);
    boolean recreatedHere =
        ownEpoch
            .filter(own -> own > required.orElse(Long.MAX_VALUE) && refusal(own).isEmpty())
            .isPresent();
    return recreatedHere ? OptionalLong.empty() : required;
  }

  /** The pending restore's epoch, if its manager saw the original swarm and so requires it. */
  private OptionalLong restoredEpoch() {
    return pendingRestore.filter(RestoredManager::asked).stream()
        .mapToLong(RestoredManager::epoch)
        .findFirst();
  }

  private Optional<Refusal> refusal(long epoch) {
    return refusedRestores.flatMap(all -> all.of(epoch));
  }

  /** Returns the status note that tells the leader of a refused restore. */
  public Optional<String> remark(Instant now) {
    return refusedRestores.flatMap(all -> all.remark(now));
  }
}
