package dev.waggle.manager.core.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Why the managers have no leader and what to do, for whoever asks one of them. */
public final class Leaderless {
  private Leaderless() {}

  /**
   * First who is missing: nothing is given up by starting it. Then who could go on without a
   * damaged record.
   *
   * @param missing voters that this manager does not reach
   * @param damaged managers whose last record is damaged, with the name that accepts that
   */
  public static String reason(
      ClusterState state, Collection<NodeId> missing, Map<NodeId, String> damaged) {
    List<String> sentences = new ArrayList<>();
    if (!missing.isEmpty()) {
      sentences.add(
          missing.stream()
              .map(id -> name(state, id))
              .sorted()
              .collect(Collectors.joining(", ", "Start the managers that are missing: ", ".")));
    }
    damaged.forEach(
        (id, cut) ->
            sentences.add(
                ("The last entry in the Raft log of %s is damaged, and it may have been"
                        + " acknowledged: %s%s")
                    .formatted(
                        name(state, id),
                        missing.isEmpty() ? "" : "if the missing managers are lost for good, ",
                        "start it once with --accept-cut="
                            + cut
                            + " to continue without that entry.")));
    return String.join(" ", sentences);
  }

  private static String name(ClusterState state, NodeId id) {
    return state
        .nodes()
        .get(id)
        .map(Node::hostname)
        .filter(hostname -> !hostname.isEmpty())
        .orElse(id.value());
  }
}
