package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.PullOrder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Tells the nodes which images to pull ahead. Sends a node's full list on each change. */
final class PullFeed {
  private final ImagePulls pulls;
  private final Set<NodeId> outdated = new TreeSet<>();
  private Map<NodeId, List<PullOrder>> sent = new TreeMap<>();
  private long sentRevision;
  private long sentIndex;

  PullFeed(ImagePulls pulls) {
    this.pulls = pulls;
  }

  void onOpened(NodeId node) {
    if (sent.containsKey(node)) {
      outdated.add(node);
    }
  }

  /** A node that reports without having orders still follows those of an earlier session. */
  void onReports(NodeId node) {
    if (!sent.containsKey(node)) {
      outdated.add(node);
    }
  }

  void send(ClusterState state, long term, BiConsumer<NodeId, ManagerMessage> deliver) {
    if (sentRevision != pulls.revision() || sentIndex != state.appliedIndex()) {
      sentRevision = pulls.revision();
      sentIndex = state.appliedIndex();
      Map<NodeId, List<PullOrder>> next =
          pulls.orders(
              state,
              service ->
                  RegistrySecrets.logins(
                      state,
                      service.spec().taskTemplateOrEmpty(),
                      service.bookkeeping().registryAuth()));
      Stream.concat(sent.keySet().stream(), next.keySet().stream())
          .filter(node -> !Objects.equals(sent.get(node), next.get(node)))
          .forEach(outdated::add);
      sent = next;
    }
    for (NodeId node : outdated) {
      if (state.nodes().contains(node)) {
        deliver.accept(
            node,
            new ManagerMessage.Pulls(
                AssignmentPlanner.fence(state, term), sent.getOrDefault(node, List.of())));
      }
    }
    outdated.clear();
  }
}
