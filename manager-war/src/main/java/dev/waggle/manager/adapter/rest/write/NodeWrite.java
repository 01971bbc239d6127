package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.VersionParameter;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.NodeSpec;
import java.util.function.Supplier;

/** Docker's requests to change or remove a node, as commands. */
public final class NodeWrite {
  private NodeWrite() {}

  public static Command<NodeId> update(
      String id, String version, byte[] body, Supplier<LogMembers> raft) {
    NodeSpec spec = RequestBody.decode(body, NodeSpec.class);
    return NodeCommands.update(id, VersionParameter.parse("node", version), spec, raft);
  }

  public static Command<NodeId> remove(String id, String force) {
    return NodeCommands.remove(id, QueryFlag.lenient(force));
  }
}
