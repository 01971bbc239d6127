package dev.waggle.agent.core.node;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.RefusedRestores;
import dev.waggle.dispatch.RefusedRestores.Refusal;
import dev.waggle.dispatch.RefusedRestores.WayBack;
import dev.waggle.dispatch.RestoredManager;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which epoch the agent follows, given what the node's manager part has decided about restores.
 * Confined to the thread of its owner.
 */
public final class EpochSteering {
  private static final long READ_MILLIS = 1_000;
  private static final long NOTE_MILLIS = 10_000;

  private final NodeTasks tasks;
  private Optional<RefusedRestores> refused = Optional.empty();
  private Optional<RestoredManager> called = Optional.empty();
  private OptionalLong offered = OptionalLong.empty();
  private long readAtMillis = Long.MIN_VALUE;
  private long noteAtMillis = Long.MIN_VALUE;

  /**
   * Whom the session asks from now on.
   *
   * @param follows the epoch that it names; empty if any will do
   * @param shunned for {@link EpochSteering#candidates}
   * @param turnTo if the node goes back: the session ends, and only this manager is known
   * @param effects what is to be stored then
   */
  public record Choice(
      OptionalLong follows,
      Set<String> shunned,
      Optional<ManagerAddress> turnTo,
      List<Effect> effects) {}

  public EpochSteering(NodeTasks tasks) {
    this.tasks = tasks;
  }

  /** The managers to ask. A restored one that has called is never shunned. */
  public static List<ManagerAddress> candidates(
      List<ManagerAddress> known, Set<String> shunned, Optional<ManagerAddress> restored) {
    Stream<ManagerAddress> followed =
        known.stream().filter(manager -> !shunned.contains(manager.addr()));
    return Stream.concat(followed, restored.stream()).distinct().toList();
  }

  /** A manager of that later epoch answers. */
  public void offered(long epoch, Tick now) {
    if (refusal(epoch).isEmpty()) {
      offered = OptionalLong.of(epoch);
      tasks.refusedByLaterEpoch(now);
    }
  }

  /** The leader of the session has spoken. Returns its epoch if it is time to note that on disk. */
  public OptionalLong heard(Tick now) {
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

  /** Takes the refusals and the pending call from the disk. Both are empty outside a swarm. */
  public void read(
      Optional<RefusedRestores> refusals, Optional<RestoredManager> pending, Tick now) {
    readAtMillis = now.millis() + READ_MILLIS;
    refused = refusals;
    called = pending;
  }

  /**
   * Decides whom to ask, and lowers the fence if the node goes back.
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
    // Without a limit the agent would also take a refused restore at an old manager's address.
    Set<String> shunned = only.isEmpty() && called.isPresent() ? refusedAddresses() : Set.of();
    return new Choice(
        only.isPresent() ? only : named(), shunned, back.map(WayBack::manager), effects);
  }

  /** A swarm that was made anew on this node is followed at once, unless the node goes back. */
  private OptionalLong followed(Optional<Long> ownEpoch, Tick now) {
    OptionalLong only = tasks.follows(now);
    boolean madeHere =
        ownEpoch
            .filter(own -> own > only.orElse(Long.MAX_VALUE) && refusal(own).isEmpty())
            .isPresent();
    return madeHere ? OptionalLong.empty() : only;
  }

  /** A restored manager that has seen the original swarm takes only nodes that name its epoch. */
  private OptionalLong named() {
    return called.filter(RestoredManager::asked).stream()
        .mapToLong(RestoredManager::epoch)
        .findFirst();
  }

  private Set<String> refusedAddresses() {
    return refused.stream()
        .flatMap(all -> all.refusals().stream())
        .map(Refusal::addr)
        .collect(Collectors.toSet());
  }

  private Optional<Refusal> refusal(long epoch) {
    return refused.flatMap(all -> all.of(epoch));
  }

  /** What the leader is told of a refused restore. */
  public Optional<String> remark(Instant now) {
    return refused.flatMap(all -> all.remark(now));
  }
}
