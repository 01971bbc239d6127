package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Warns when one more failed manager would cost the quorum. Not thread-safe. */
public final class QuorumMargin {
  private boolean isOneOfTwo;

  /**
   * Returns a warning to log, once each time that this manager becomes one of two voters.
   *
   * @param self this manager's raft id. A joining third manager sees two voters, but must not warn
   */
  public Optional<String> notice(LogMembers log, String self) {
    boolean wasWarned = isOneOfTwo;
    isOneOfTwo = log.voters().size() == 2 && log.isVoter(self);
    return isOneOfTwo && !wasWarned
        ? Optional.of(
            "the swarm has two managers, and stops if either fails: add a third (docker swarm join-token manager, or docker node promote)")
        : Optional.empty();
  }

  /** For {@code docker info}: managers are missing, and those that answer are a bare quorum. */
  public static Optional<String> warning(ClusterState state, LogMembers log) {
    List<String> missing = log.voters().stream().filter(voter -> !log.isReachable(voter)).toList();
    int all = log.voters().size();
    int answering = all - missing.size();
    if (missing.isEmpty() || answering != all / 2 + 1) {
      return Optional.empty();
    }
    String names =
        missing.stream()
            .map(voter -> name(state, voter))
            .sorted()
            .collect(Collectors.joining(", "));
    return Optional.of(
        "WARNING: %s of %s managers answer (missing: %s): one more failure stops the swarm. Start the missing managers, or demote and replace them."
            .formatted(answering, all, Printable.line(names)));
  }

  private static String name(ClusterState state, String voter) {
    return state.nodes().stream()
        .filter(node -> RaftIds.isOf(voter, node.id()))
        .findFirst()
        .map(Node::displayName)
        .orElse(voter);
  }
}
