package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RefusedRestores.Refusal;
import dev.waggle.protocol.RefusedRestores.WayBack;
import dev.waggle.protocol.RestoredManager;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Decides how a node answers a restored manager's call (its request to rejoin). The node accepts
 * only if its own swarm is lost. Otherwise:
 *
 * <ul>
 *   <li>its swarm has a leader, or had one after the restore: it refuses that restore for good
 *   <li>one of its managers is locked, or waits for a quorum: it waits for the next call
 * </ul>
 *
 * The operator can override these rules, unless the swarm has a leader now.
 *
 * <p>A restored manager's call takes two steps: {@link #precheck}, and after the node has asked its
 * managers, {@link #decide}. Each step needs a new instance, since the files may change in between.
 *
 * @param agentEpoch the epoch that the agent follows; 0 before its first session
 * @param acceptedCall the accepted call, while it {@linkplain RestoredManager#isPending is pending}
 */
public record RejoinRule(
    long agentEpoch, Optional<RestoredManager> acceptedCall, RefusedRestores refused) {
  /**
   * What the node does, in this order.
   *
   * @param forgetCall whether to delete the stored call; first, since it needs no free space
   * @param refused to be stored
   * @param acceptedCall to be stored
   * @param rejection the answer; empty for success
   */
  public record Decision(
      boolean forgetCall,
      Optional<RefusedRestores> refused,
      Optional<RestoredManager> acceptedCall,
      Optional<Rejection> rejection) {
    public static final Decision NOTHING =
        new Decision(false, Optional.empty(), Optional.empty(), Optional.empty());

    private Decision conflict(String why) {
      return new Decision(forgetCall, refused, acceptedCall, Optional.of(Rejection.conflict(why)));
    }

    private Decision unavailable(String why) {
      return new Decision(
          forgetCall, refused, acceptedCall, Optional.of(Rejection.unavailable(why)));
    }
  }

  /**
   * Returns the highest known epoch. A new restore picks a higher one, so it is not yet refused.
   */
  public long highestEpoch() {
    return refused.epochs().stream()
        .reduce(acceptedCall.map(RestoredManager::epoch).orElse(agentEpoch), Math::max);
  }

  /** Matches the epochs below {@code limit} that this node would follow. */
  public LongPredicate ownEpochsBelow(long limit) {
    return epoch -> epoch >= agentEpoch && epoch < limit && refused.of(epoch).isEmpty();
  }

  /**
   * Decides from the local files alone; empty if the node must query its managers first.
   *
   * @param outlived whether the node's swarm ran after the restore; NO for {@code waggle rejoin}
   */
  public Optional<Decision> precheck(
      RestoredManager restored, LeaderAfterRestore outlived, Instant now) {
    String addr = restored.manager().addr();
    if (restored.epoch() <= agentEpoch) {
      return Optional.of(
          Decision.NOTHING.conflict(
              "manager "
                  + addr
                  + " is not of a later restore than the swarm that this node follows"
                  + (restored.asked() && restored.epoch() < agentEpoch
                      ? ". To go back to it, add --back"
                      : "")));
    }
    if (restored.asked()) {
      return Optional.empty();
    }
    Optional<Refusal> earlier = refused.of(restored.epoch());
    if (earlier.isPresent()) {
      return earlier.map(RejoinRule::refuseAgain);
    }
    if (isOperatorChoice(restored.epoch())) {
      return Optional.of(Decision.NOTHING);
    }
    if (outlived == LeaderAfterRestore.YES) {
      return Optional.of(
          refuse(restored.epoch(), addr, Optional.empty(), now)
              .conflict(
                  "this node's swarm still had a leader after this restore, so it has newer data. If that swarm is lost now, restore again, or run on this node: waggle rejoin "
                      + addr));
    }
    return Optional.empty();
  }

  /**
   * Decides after the node's managers have answered or timed out.
   *
   * @param outlived as it was given to {@link #precheck}
   */
  public Decision decide(
      RestoredManager restored, LeaderAfterRestore outlived, OldSwarmSigns ownSwarm, Instant now) {
    Decision checked = check(restored, ownSwarm, now);
    if (checked.rejection().isPresent()) {
      return checked;
    }
    if (outlived == LeaderAfterRestore.UNSURE) {
      return forgetCall(restored.epoch())
          .unavailable(
              "this node's clock may be behind, so it cannot tell whether its swarm is newer. Set the clock, or run on it: waggle rejoin "
                  + restored.manager().addr());
    }
    return accept(restored);
  }

  /** Rejects unless the node's own swarm is lost. It is repeated while a call is pending. */
  public Decision check(RestoredManager restored, OldSwarmSigns ownSwarm, Instant now) {
    if (restored.epoch() <= agentEpoch) {
      return Decision.NOTHING; // the agent switched while the managers were queried
    }
    if (ownSwarm.managerWithLeader().isPresent()) {
      return refuse(restored.epoch(), restored.manager().addr(), Optional.empty(), now)
          .conflict(
              "this node's swarm is running: its manager "
                  + ownSwarm.managerWithLeader().get()
                  + " has a leader. Stop the managers of one of the two swarms");
    }
    if (ownSwarm.aliveReason().isPresent() && !restored.asked()) {
      return forgetCall(restored.epoch())
          .unavailable(
              "this node's swarm is not lost: "
                  + ownSwarm.aliveReason().get()
                  + ". Stop that manager to give up its data");
    }
    return Decision.NOTHING;
  }

  /** Records a refusal. The node then follows that epoch only after {@code waggle rejoin}. */
  public Decision refuse(long epoch, String addr, Optional<WayBack> back, Instant now) {
    Optional<RefusedRestores> next =
        back.isPresent() || refused.of(epoch).isEmpty()
            ? Optional.of(refused.with(new Refusal(epoch, addr, now, back)))
            : Optional.empty();
    return new Decision(!hasLaterCall(epoch), next, Optional.empty(), Optional.empty());
  }

  /** Lets the agent try that manager. If two restores call, all nodes choose the later one. */
  private Decision accept(RestoredManager restored) {
    Optional<Refusal> earlier = refused.of(restored.epoch());
    if (!restored.asked()) {
      if (isOperatorChoice(restored.epoch())) {
        return Decision.NOTHING;
      }
      if (earlier.isPresent()) {
        return refuseAgain(earlier.get());
      }
      if (hasLaterCall(restored.epoch())) {
        return Decision.NOTHING.conflict(
            "a manager of a later restore has called this node: use that one, or restore again");
      }
    }
    Optional<RestoredManager> next = Optional.of(restored);
    return new Decision(
        false,
        earlier.map(_ -> refused.without(restored.epoch())),
        acceptedCall.equals(next) ? Optional.empty() : next,
        Optional.empty());
  }

  /** The agent does not try the manager of that epoch until it calls again. */
  private Decision forgetCall(long epoch) {
    return new Decision(!hasLaterCall(epoch), Optional.empty(), Optional.empty(), Optional.empty());
  }

  private static Decision refuseAgain(Refusal earlier) {
    return Decision.NOTHING.conflict(
        "this node has refused this restore, because its own swarm was running. If that swarm is lost now, restore again, or run on this node: waggle rejoin "
            + earlier.addr());
  }

  private boolean isOperatorChoice(long epoch) {
    return acceptedCall.filter(call -> call.asked() && call.epoch() == epoch).isPresent();
  }

  private boolean hasLaterCall(long epoch) {
    return acceptedCall.filter(call -> call.epoch() > epoch).isPresent();
  }
}
