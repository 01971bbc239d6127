package dev.waggle.manager.core.commands.data.reset;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.api.NodeReset;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Gives up all pins of a lost node in one transaction. If one reset is refused, all are. */
public final class LostNodeReset {
  private final Node node;
  private final List<String> keys;
  private final List<DataReset> resets;

  private LostNodeReset(ClusterState state, String reference) {
    node = References.node(state, reference).orThrow();
    resets = resetsOf(state, node);
    keys = Labels.pins(node.spec()).stream().sorted().toList();
    if (keys.isEmpty()) {
      throw KnownData.refusal("no data is pinned to " + node.displayName());
    }
  }

  static List<DataReset> resetsOf(ClusterState state, Node node) {
    if (!NodeConditions.isLost(state, node.id())) {
      throw KnownData.refusal(
          "%s is not Down. If it is lost, wait until it is. Otherwise reset its data by name"
              .formatted(node.displayName()));
    }
    List<DataReset> resets = new ArrayList<>();
    for (String key : Labels.pins(node.spec()).stream().sorted().toList()) {
      LocalData data = NodePins.data(node, key);
      if (state.nodes().stream().filter(one -> NodePins.has(one, key)).count() > 1) {
        throw KnownData.refusal(
            "%s is pinned to another node, too. First remove this pin: \"%s\""
                .formatted(data.kindAndName(), NodePins.removalCommand(data, node)));
      }
      resets.add(new DataReset(state, NodePins.argument(data)));
    }
    return resets;
  }

  /** Throws a {@link RejectedException} if any pin cannot be given up. */
  public static NodeReset plan(ClusterState state, String node) {
    return new LostNodeReset(state, node).describe();
  }

  /**
   * @param pins from the plan
   */
  public static Command<NodeReset> command(String node, String pins) {
    return (draft, context) ->
        Verdict.accepted(new LostNodeReset(draft.state(), node).apply(draft, context, pins));
  }

  private NodeReset apply(Draft draft, DecisionContext context, String planned) {
    if (!pins().equals(planned)) {
      throw KnownData.refusal(
          "the pins of %s have changed, so nothing was reset: try again"
              .formatted(node.displayName()));
    }
    DataReset.applyAll(resets, draft, context);
    return describe();
  }

  private NodeReset describe() {
    return new NodeReset(pins(), resets.stream().map(DataReset::describe).toList());
  }

  /** A digest, because a thousand names do not fit into a URL. */
  private String pins() {
    return UUID.nameUUIDFromBytes(String.join(" ", keys).getBytes(UTF_8)).toString();
  }
}
