package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import java.util.List;
import java.util.Optional;

/**
 * Tells which copies of a volume or path are old. A move leaves a note in the state and a mark on
 * the node. The mark may be missing, and a restore may bring back a note that is no longer true.
 */
public record CopyAges(Inventory inventory, LocalData data, Optional<Node> holder) {
  public boolean isOld(Node node) {
    return isMarked(node)
        || (data.isSetAside() && holder.isEmpty())
        || (NodePins.note(node, data.key()).movedAway()
            && !(holder.isPresent() && isMarked(holder.get())));
  }

  /** Whether nothing can miss the copy: it is old, and the current one is known to exist. */
  public boolean isSpare(Node node) {
    if (holder.isEmpty()) {
      return false; // also if a move has set it aside: it may be other data of that name
    }
    DataReport current = inventory.reports().get(holder.get().id());
    return isOld(node)
        // What has started empty after a reset is no successor of this copy.
        && !NodePins.isGivenUp(node, data.key())
        && current != null
        && !isMarked(holder.get())
        && !isSameCopy(node, holder.get())
        && (content(holder.get()) == Content.FILLED
            || (content(holder.get()) == Content.EMPTY && content(node) == Content.EMPTY));
  }

  /** Whether the node itself says that its copy is old. */
  public boolean isMarked(Node node) {
    DataReport report = inventory.reports().get(node.id());
    return report != null && report.oldCopies().orElse(List.of()).contains(data.key());
  }

  /** Whether both nodes see the same files, as if they share an engine. */
  public boolean isSameCopy(Node one, Node other) {
    DataReport first = inventory.reports().get(one.id());
    DataReport second = inventory.reports().get(other.id());
    return one.id().equals(other.id())
        || (first != null
            && second != null
            && content(one) == content(other)
            && DataCopies.lookUp(first, data)
                .identity()
                .equals(DataCopies.lookUp(second, data).identity()));
  }

  public boolean isOn(Node node) {
    return content(node) == Content.FILLED || content(node) == Content.EMPTY;
  }

  public Content content(Node node) {
    DataReport report = inventory.reports().get(node.id());
    return report == null ? Content.UNKNOWN : DataCopies.lookUp(report, data).content();
  }
}
