package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.agents.dispatch.NodeDeparture;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request to simulate nodes that fail or join.
 *
 * @param lose the failing nodes: ids, id prefixes or hostnames
 */
public record WhatIf(Optional<List<String>> lose, Optional<List<MoreNodes>> add) {
  public static final int MAX_LOST = 1_000;
  public static final int MAX_ADDED = 100;

  /**
   * Active workers with the resources, labels and engine of a node that exists.
   *
   * @param count 1 if absent
   */
  public record MoreNodes(Optional<String> like, Optional<Long> count) {}

  /**
   * The resolved nodes of a what-if.
   *
   * @param models for each added node, the existing node to copy
   */
  public record Nodes(List<Node> lost, List<Node> models) implements Command<Integer> {

    public Nodes {
      lost = List.copyOf(lost);
      models = List.copyOf(models);
    }

    /** Marks the lost nodes Down and adds the new ones. The draft must never be proposed. */
    @Override
    public Verdict<Integer> decide(Draft draft, DecisionContext context) {
      lost.forEach(node -> NodeDeparture.markDown(draft, node.id(), "heartbeat failure", context));
      for (int i = 0; i < models.size(); i++) {
        draft.put(like(models.get(i), "new-" + (i + 1), context));
      }
      return Verdict.accepted(lost.size() + models.size());
    }

    private static Node like(Node model, String hostname, DecisionContext context) {
      Optional<NodeNetwork> network =
          model
              .bookkeeping()
              .network()
              .map(source -> new NodeNetwork(source.reported(), 0, Map.of()));
      return new Node(
          new NodeId(context.freshId()),
          Version.NONE,
          context.wallClock(),
          context.wallClock(),
          model
              .spec()
              .withRole(Optional.of(Role.WORKER.apiName()))
              .withAvailability(Availability.ACTIVE),
          model.description().withHostname(Optional.of(hostname)),
          NodeStatus.of(NodeState.READY),
          Optional.empty(),
          Node.Bookkeeping.WORKER.withNetwork(network));
    }

    /** "If host2 were gone", "With 2 more nodes like host1", or both. */
    public String title() {
      String gone = lost.isEmpty() ? "" : "If " + names(lost) + " were gone";
      if (models.isEmpty()) {
        return gone;
      }
      String more = Words.count(models.size(), "more node") + " like " + names(models);
      return gone.isEmpty() ? "With " + more : gone + ", with " + more;
    }

    private static String names(List<Node> nodes) {
      return Words.names(nodes.stream().distinct().map(Node::displayName).toList());
    }
  }

  /**
   * Resolves the node references.
   *
   * @throws RejectedException if a node is unknown, or the request is empty or too large
   */
  public Nodes resolve(ClusterState state) {
    List<String> references = lose.orElse(List.of());
    List<MoreNodes> more = add.orElse(List.of());
    require(
        !references.isEmpty() || !more.isEmpty(),
        "nothing is asked: name nodes in Lose, or in Add as {\"Like\":NODE,\"Count\":N}");
    require(references.size() <= MAX_LOST, "invalid Lose: name at most " + MAX_LOST + " nodes");
    require(!references.contains(""), "invalid Lose: a name is empty");
    List<Node> models = new ArrayList<>();
    for (MoreNodes some : more) {
      long count = some.count().orElse(1L);
      require(
          count >= 1 && count <= MAX_ADDED - models.size(),
          "invalid Count: add at least 1 node, and at most " + MAX_ADDED + " in all");
      String like = some.like().orElse("");
      require(!like.isEmpty(), "invalid Like: name the node that the new ones resemble");
      models.addAll(Collections.nCopies((int) count, References.node(state, like).orThrow()));
    }
    return new Nodes(
        references.stream().map(name -> References.node(state, name).orThrow()).distinct().toList(),
        models);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw RejectedException.badParameter(message);
    }
  }
}
