package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * What the loss of nodes does to the quorum.
 *
 * @param total voting managers
 * @param left voters that are reachable now and not among the lost nodes
 * @param mayFail how many more may fail after that
 */
public record ManagersLeft(
    int total, int left, int needed, int mayFail, boolean quorum, String text) {

  public static ManagersLeft after(LogMembers log, Collection<Node> lost) {
    Set<String> answering = new HashSet<>(log.voters());
    answering.retainAll(log.reachable());
    lost.forEach(node -> node.bookkeeping().raftId().ifPresent(answering::remove));
    int total = log.voters().size();
    int left = answering.size();
    int needed = total / 2 + 1;
    return new ManagersLeft(
        total, left, needed, Math.max(0, left - needed), left >= needed, text(total, left, needed));
  }

  private static String text(int total, int left, int needed) {
    String counted =
        "%s of %s %s left"
            .formatted(
                left,
                Words.count(total, "manager"),
                Words.form(total == 1 ? 1 : left, "is", "are"));
    if (left < needed) {
      return counted + ": the swarm loses its quorum, which needs " + needed + ".";
    }
    return counted
        + ": the swarm keeps its quorum, and "
        + (left == needed ? "no other manager" : (left - needed) + " more")
        + " may fail.";
  }
}
