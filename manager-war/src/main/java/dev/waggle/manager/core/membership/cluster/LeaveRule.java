package dev.waggle.manager.core.membership.cluster;

import java.util.Optional;

/** Decides whether a node may leave its swarm without {@code --force}. Refusals use HTTP 503. */
public final class LeaveRule {
  private static final String OUTSIDE = "This node is not part of a swarm";
  private static final String LOCKED =
      "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this"
          + " message.";
  private static final String MANAGER =
      "You are attempting to leave the swarm on a node that is participating as a manager. ";
  // Clients compare the text: the space at its end is Docker's.
  private static final String LAST =
      "Removing the last manager erases all current state of the swarm. Use `--force` to ignore"
          + " this message. ";
  private static final String MAY_LOSE_QUORUM = "Doing so may lose the consensus of your cluster. ";
  private static final String RESTORE =
      "The only way to restore a swarm that has lost consensus is to reinitialize it with"
          + " `--force-new-cluster`. Use `--force` to suppress this message.";

  private LeaveRule() {}

  public sealed interface LeaverState {}

  /** A node that is neither in a swarm nor joining one. */
  public record Outside() implements LeaverState {}

  /** A worker, or a node whose join is not granted yet. */
  public record Worker() implements LeaverState {}

  /** A manager that waits for its unlock key. */
  public record Locked() implements LeaverState {}

  /**
   * A manager.
   *
   * @param active whether it is ready to serve requests
   * @param others the reachability of all managers; empty if the swarm has no leader
   */
  public record Manager(boolean active, Optional<Managers> others) implements LeaverState {}

  /**
   * The managers of a swarm.
   *
   * @param selfReachable whether the one that wants to leave is among the reachable
   */
  public record Managers(int reachable, int unreachable, boolean selfReachable) {
    private boolean loseQuorum() {
      return selfReachable && reachable - 2 <= unreachable;
    }

    private boolean isLast() {
      return reachable == 1 && unreachable == 0;
    }
  }

  /** Returns Docker's message if leaving is refused; empty if the node may leave. */
  public static Optional<String> refusal(LeaverState state, boolean force) {
    return switch (state) {
      case Outside _ -> Optional.of(OUTSIDE);
      case Worker _ -> Optional.empty();
      case Locked _, Manager _ when force -> Optional.empty();
      case Locked _ -> Optional.of(LOCKED);
      case Manager manager -> Optional.of(MANAGER + reason(manager));
    };
  }

  private static String reason(Manager manager) {
    if (!manager.active()) {
      return MAY_LOSE_QUORUM + RESTORE;
    }
    Optional<Managers> atRisk = manager.others().filter(Managers::loseQuorum);
    if (atRisk.filter(Managers::isLast).isPresent()) {
      return LAST;
    }
    return atRisk.map(LeaveRule::lossOfQuorum).orElse("") + RESTORE;
  }

  private static String lossOfQuorum(Managers managers) {
    return "Removing this node leaves "
        + (managers.reachable() - 1)
        + " managers out of "
        + (managers.reachable() + managers.unreachable())
        + ". Without a Raft quorum your swarm will be inaccessible. ";
  }
}
