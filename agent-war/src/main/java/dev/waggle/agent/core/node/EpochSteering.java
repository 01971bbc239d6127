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
public final class EpochSteering {
  private static final long READ_MILLIS = 1_000;
  private static final long NOTE_MILLIS = 10_000;

  private final NodeTasks tasks;
  private Optional<RefusedRestores> refused = Optional.empty();
  private Optional<RestoredManager> called = Optional.empty();
  private final Map<String, Long> offers = new HashMap<>();
  private OptionalLong offered = OptionalLong.empty();
  private long readAtMillis = Long.MIN_VALUE;
  private long noteAtMillis = Long.MIN_VALUE;

  /**
   * The managers that the session may use from now on.
   *
   * @param turnTo set if the node goes back to an earlier epoch: it then knows only this manager
   * @param effects the changes to store in that case
   */
  public record Choice(Follows follows, Optional<ManagerAddress> turnTo, List<Effect> effects) {}

  /**
   * The epoch that the node names when it asks for a session; empty if any will do. A manager of a
   * later epoch refuses the session.
   *
   * @param byAddress overrides for single managers, by address
   */
  public record Follows(OptionalLong usual, Map<String, OptionalLong> byAddress) {
    public static final Follows ANY = new Follows(OptionalLong.empty(), Map.of());

    public OptionalLong at(ManagerAddress manager) {
      return byAddress.getOrDefault(manager.addr(), usual);
    }
  }

  public EpochSteering(NodeTasks tasks) {
    this.tasks = tasks;
  }

  public void offered(long epoch, ManagerAddress by, Tick now) {
    offers.put(by.addr(), epoch);
    if (refusal(epoch).isEmpty()) {
      offered = OptionalLong.of(epoch);
      tasks.refusedByLaterEpoch(now);
    }
  }

  /** Records a message from the leader. Returns its epoch if it is time to save that to disk. */
  public OptionalLong onLeaderMessage(Tick now) {
    Optional<Fence> held = tasks.work().highest().filter(any -> tasks.sequence() > 0);
    if (held.isEmpty() || now.millis() < noteAtMillis) {
      return OptionalLong.empty();
    }
    noteAtMillis = now.millis() + NOTE_MILLIS;
    return OptionalLong.of(held.get().epoch());
  }

  /** Whether {@link #read} must precede the next {@link #steer}. */
  public boolean isReadDue(boolean inSwarm, Tick now) {
    return now.millis() >= readAtMillis || inSwarm != refused.isPresent();
  }

  /** Sets the refused and the pending restores from the disk. Both are empty outside a swarm. */
  public void read(
      Optional<RefusedRestores> refusals, Optional<RestoredManager> pending, Tick now) {
    readAtMillis = now.millis() + READ_MILLIS;
    refused = refusals;
    called = pending;
    if (refusals.isEmpty()) {
      offers.clear();
    }
  }

  /**
   * Picks the managers to follow. Lowers the fence if the node goes back to an earlier epoch.
   *
   * @param ownEpoch of the node's identity; empty outside a swarm
   */
  public Choice steer(Optional<Long> ownEpoch, Tick now) {
    if (offered.isPresent() && refusal(offered.getAsLong()).isPresent()) {
      offered = OptionalLong.empty();
      tasks.stayInEpoch();
    }
    Optional<WayBack> back =
        tasks.work().highest().flatMap(held -> refusal(held.epoch())).flatMap(Refusal::back);
    List<Effect> effects = back.map(way -> tasks.goBack(way.epoch())).orElse(List.of());
    OptionalLong only = followed(ownEpoch, now);
    Follows follows =
        only.isPresent() ? new Follows(only, Map.of()) : unlimited(ownEpoch.orElse(0L));
    return new Choice(follows, back.map(WayBack::manager), effects);
  }

  /** If a later epoch was refused, accepts a later one only from managers known to have another. */
  private Follows unlimited(long ownEpoch) {
    long held = tasks.work().highest().map(Fence::epoch).orElse(ownEpoch);
    if (refused.stream().flatMap(all -> all.epochs().stream()).noneMatch(epoch -> epoch > held)) {
      return new Follows(named(), Map.of());
    }
    return new Follows(
        OptionalLong.of(held),
        offers.entrySet().stream()
            .filter(offer -> refusal(offer.getValue()).isEmpty())
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, offer -> named())));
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
    refused = Optional.of(stored.get());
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
  private OptionalLong followed(Optional<Long> ownEpoch, Tick now) {
    OptionalLong only = tasks.follows(now);
    boolean madeHere =
        ownEpoch
            .filter(own -> own > only.orElse(Long.MAX_VALUE) && refusal(own).isEmpty())
            .isPresent();
    return madeHere ? OptionalLong.empty() : only;
  }

  /** The pending restore's epoch, if its manager saw the original swarm and so requires it. */
  private OptionalLong named() {
    return called.filter(RestoredManager::asked).stream()
        .mapToLong(RestoredManager::epoch)
        .findFirst();
  }

  private Optional<Refusal> refusal(long epoch) {
    return refused.flatMap(all -> all.of(epoch));
  }

  /** Returns the status note that tells the leader of a refused restore. */
  public Optional<String> remark(Instant now) {
    return refused.flatMap(all -> all.remark(now));
  }
}
