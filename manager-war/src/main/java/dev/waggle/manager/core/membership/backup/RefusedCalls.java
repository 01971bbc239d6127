package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.protocol.RefusedRestores;
import java.util.Map;
import java.util.Optional;

/** The original swarm's warnings about a restored copy that tried to take over its nodes. */
public final class RefusedCalls {

  private RefusedCalls() {}

  /** The warning for a node's {@link RefusedRestores#remark}. */
  public static String warning(String nodeName, String remark) {
    return "WARNING: "
        + nodeName
        + " has "
        + remark
        + ", because this swarm was running. Run \"docker swarm leave --force\" on the restored manager. On a node that has followed it, run \"waggle rejoin --back\" with the address of a manager of this swarm.";
  }

  /** The warning for the first node that has reported a refusal to the leader. */
  public static Optional<String> firstWarning(Map<NodeId, LiveStatus> statuses) {
    for (Map.Entry<NodeId, LiveStatus> node : statuses.entrySet()) {
      Optional<String> remark = FrozenText.REFUSED_RESTORE.find(node.getValue().message(), 0);
      if (remark.isPresent()) {
        return Optional.of(warning("Node " + node.getKey(), remark.get()));
      }
    }
    return Optional.empty();
  }
}
