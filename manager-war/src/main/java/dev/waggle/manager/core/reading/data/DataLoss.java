package dev.waggle.manager.core.reading.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.LeftData;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells that data has started empty after {@code docker node rm --force}, until a person accepts
 * that. Or that the old data has turned up, until it is pinned or deleted. Or that a restore has
 * found a {@link NewerCopy}.
 */
public record DataLoss(LocalData data, NodeId node, boolean hasTurnedUp, String text) {
  public static List<DataLoss> all(ClusterState state) {
    Map<String, String> removedWith = new HashMap<>();
    for (LeftData left : LostData.all(state)) {
      left.notes().entrySet().stream()
          .filter(note -> !note.getValue().movedAway())
          .forEach(note -> removedWith.putIfAbsent(note.getKey(), left.name()));
    }
    List<DataLoss> all = new ArrayList<>();
    Map<String, Node> holders = new HashMap<>();
    state.nodes().forEach(node -> Labels.pins(node.spec()).forEach(key -> holders.put(key, node)));
    for (Node node : state.nodes()) {
      for (LocalData old : NodePins.oldCopies(node)) {
        if (NodePins.note(node, old.key()).forced()) {
          all.add(turnedUp(state, old, node, Optional.ofNullable(holders.get(old.key()))));
        }
      }
      for (String key : Labels.pins(node.spec())) {
        if (removedWith.containsKey(key)) {
          all.add(startedEmpty(state, NodePins.data(node, key), node, removedWith.get(key)));
        }
        NewerCopy.of(state, node, key).map(DataLoss::turnedUp).ifPresent(all::add);
      }
    }
    return all;
  }

  private static DataLoss startedEmpty(
      ClusterState state, LocalData data, Node holder, String removed) {
    return new DataLoss(
        data,
        holder.id(),
        false,
        Printable.line(
            "%s started empty on %s, because %s was removed by force. %s. To end this warning: \"docker node update --label-add %s=%s %s\""
                .formatted(
                    data.kindAndName(),
                    holder.displayName(),
                    removed,
                    remedy(state, data),
                    Label.PIN.key() + data.key(),
                    Labels.LOSS_ACCEPTED,
                    holder.id())));
  }

  /** A restore would replace what the other members of a cluster have written since the backup. */
  private static String remedy(ClusterState state, LocalData data) {
    return DataClaims.isOfMember(state.servicesWithPolicies().values(), data)
        ? "Its replica copies it from the other members, so restore a backup only if all of them were lost"
        : "Restore it, or let that machine join again";
  }

  private static DataLoss turnedUp(NewerCopy copy) {
    return new DataLoss(copy.data(), copy.other().id(), true, Printable.line(copy.text()));
  }

  private static DataLoss turnedUp(
      ClusterState state, LocalData data, Node node, Optional<Node> holder) {
    String unpin =
        holder.map(own -> "\"%s\", then ".formatted(NodePins.removalCommand(data, own))).orElse("");
    // A member's old data is behind the others, and scaling to 0 would stop them all.
    String choice =
        DataClaims.isOfMember(state.servicesWithPolicies().values(), data)
            ? "Its cluster has gone on without it. Once all members are in sync,"
            : "To go back to it, without what was written since, scale its services to 0 and run %s\"%s\". Otherwise"
                .formatted(unpin, NodePins.command(List.of(data), node.id().value()));
    return new DataLoss(
        data,
        node.id(),
        true,
        Printable.line(
            "the old data of %s has turned up on %s, after its node was removed by force. %s delete it with \"%s\""
                .formatted(
                    data.kindAndName(),
                    node.displayName(),
                    choice,
                    DataCommands.remove(NodePins.argument(data), node.id().value()))));
  }
}
