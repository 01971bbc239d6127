package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.LeftData;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.PinNote;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.FormerNode;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Hands the pins of a lost node to the node that its machine has become, if that very data is found
 * there. The marks of old copies follow the machine, too.
 */
record Takeover(Draft draft, Instant now, VolumePins pins, NodeId successor, FormerNode former) {
  /** Whether the node's machine may have joined as another node. */
  static boolean isLost(Node node) {
    return node.status().state() == NodeState.DOWN || NodeConditions.mustRejoin(node);
  }

  static void apply(Draft draft, Instant now, DataQuery query, Inventory inventory) {
    inventory
        .reports()
        .forEach((id, report) -> {
          for (FormerNode former : report.formerNodes()) {
            Map<String, PinNote> notes = notesOf(draft.state(), former.id());
            if (!notes.isEmpty() && !NodeConditions.isLost(draft.state(), id)) {
              new Takeover(draft, now, VolumePins.of(draft.state()), id, former)
                  .takeAll(query, notes);
            }
          }
        });
  }

  /** Whether the node has an old copy that is still marked under the machine's former id. */
  static boolean bringsOldCopy(ClusterState state, DataReport report, LocalData data) {
    return report.formerNodes().stream()
        .filter(former -> former.has(data))
        .map(former -> notesOf(state, former.id()).getOrDefault(data.key(), PinNote.NONE))
        .anyMatch(PinNote::movedAway);
  }

  private static Map<String, PinNote> notesOf(ClusterState state, NodeId id) {
    return state
        .nodes()
        .get(id)
        .map(NodePins::all)
        .or(() -> LostData.of(state, id).map(LeftData::notes))
        .orElse(Map.of());
  }

  private void takeAll(DataQuery query, Map<String, PinNote> notes) {
    Optional<Node> old = draft.state().nodes().get(former.id());
    notes.forEach((key, note) -> {
      LocalData data = NodePins.data(key, note);
      if (!DataSearch.covers(query, data)) {
        return;
      }
      if (old.isEmpty()) {
        takeFromRemoved(data, note);
      } else if (note.movedAway()) {
        takeMark(old.get(), data, note);
      } else if (isLost(old.get()) && old.get().move().isEmpty()) {
        takePin(old.get(), data, note);
      }
    });
  }

  /** Without a pin, the search decides. It may find another copy, as it did before. */
  private void takeFromRemoved(LocalData data, PinNote note) {
    if (former.has(data) && (note.movedAway() || pins.holder(data).isPresent())) {
      mark(data, note.movedAway() ? note : note.asGivenUp(true));
      LostData.forget(draft, former.id(), data.key());
    }
  }

  private void takeMark(Node old, LocalData data, PinNote note) {
    if (former.has(data)) {
      mark(data, note);
      // Until there is a new pin, the mark also tells the search not to wait for that node.
      if (isLost(old) && pins.holder(data).isPresent()) {
        NodePins.change(draft, now, old.id(), node -> NodePins.without(node, data.key()));
      }
    }
  }

  private void takePin(Node old, LocalData data, PinNote note) {
    // A clone or a snapshot of the disk has the same proof, but the node has outlived it.
    boolean isStale = former.servedUntil().isBefore(LostData.ranUntil(draft.state(), old));
    if ((former.has(data) || note.unwritten())
        && !former.hasMovedAway(data)
        && !isStale
        && Labels.pins(successorNode().spec()).size() < VolumePins.MAX_ON_A_NODE) {
      NodePins.change(draft, now, old.id(), node -> NodePins.without(node, data.key()));
      NodePins.change(draft, now, successor, node -> NodePins.with(node, data.key(), note));
    }
  }

  private void mark(LocalData data, PinNote note) {
    boolean isCurrent = pins.holder(data).map(Node::id).equals(Optional.of(successor));
    if (!isCurrent && !NodePins.note(successorNode(), data.key()).movedAway()) {
      NodePins.change(draft, now, successor, node -> NodePins.withMark(node, data.key(), note));
    }
  }

  private Node successorNode() {
    return draft.state().nodes().get(successor).orElseThrow();
  }
}
