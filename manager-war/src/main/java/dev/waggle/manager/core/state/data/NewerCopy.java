package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.LocalData;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A restored backup pins data to one node, and another has a copy that was created since. The lost
 * swarm may have gone on with that one, so no task starts until a person has chosen.
 */
public record NewerCopy(LocalData data, Node holder, Node other) {
  /** The other node may have been removed since, or have taken the pin over. */
  public static Optional<NewerCopy> of(ClusterState state, Node holder, String key) {
    return NodePins.note(holder, key)
        .newerOn()
        .filter(id -> NodePins.has(holder, key) && !id.equals(holder.id()))
        .flatMap(state.nodes()::get)
        .map(other -> new NewerCopy(NodePins.data(holder, key), holder, other));
  }

  /** Why this data may not move, and no task may start with it. */
  public static Optional<String> whyWaits(
      ClusterState state, VolumePins pins, List<LocalData> data) {
    return data.stream()
        .flatMap(one -> pins.holder(one).flatMap(holder -> of(state, holder, one.key())).stream())
        .findFirst()
        .map(NewerCopy::text);
  }

  /** Notes on the pin which node has a newer copy, or that none counts. */
  public static void note(
      Draft draft, Instant now, NodeId holder, String key, Optional<NodeId> other) {
    NodePins.change(
        draft,
        now,
        holder,
        node ->
            NodePins.has(node, key)
                ? NodePins.with(node, key, NodePins.note(node, key).withNewerOn(other))
                : node);
  }

  public String text() {
    return "the restored backup pins %s to %s, but %s has a copy that was created since. To go on with that one, scale its services to 0 and run \"%s\", then \"%s\". To use the pinned one: \"%s\""
        .formatted(
            data.kindAndName(),
            holder.displayName(),
            other.displayName(),
            NodePins.removalCommand(data, holder),
            NodePins.command(List.of(data), other.id().value()),
            DataCommands.reuse(NodePins.argument(data)));
  }
}
