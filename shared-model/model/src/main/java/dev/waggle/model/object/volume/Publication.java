package dev.waggle.model.object.volume;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A cluster volume on one node, from before it is attached until after it is detached.
 *
 * @param storageNode the plugin's id of the node, which is still needed when the node is gone
 * @param ticket a new id for each phase, so that a late answer cannot end a later phase
 * @param stopMillis the longest stop grace period of its tasks
 * @param freeAtMillis if its node was removed: when that grace period ends
 * @param failure of the last call in this phase
 */
@RecordBuilder
public record Publication(
    NodeId node,
    String storageNode,
    Phase phase,
    String ticket,
    Map<String, String> context,
    Optional<Holder> holder,
    long stopMillis,
    OptionalLong freeAtMillis,
    Optional<String> failure)
    implements PublicationBuilder.With {
  public Publication {
    context = Copies.of(context);
  }

  /** The phases of a publication, in order. */
  public enum Phase {
    ATTACHING,
    /** Attaching again after a restore or forced new cluster. The volume may still be mounted. */
    REATTACHING,
    PUBLISHED,
    UNMOUNTING,
    DETACHING
  }

  /**
   * The one task that may use the volume, or write to it.
   *
   * @param task empty if the holder may be a task that a restored state does not know
   * @param ended whether the managers consider the task ended; the node has yet to confirm it
   */
  public record Holder(Optional<TaskId> task, String ticket, boolean ended) {}

  public static Publication of(NodeId node, String storageNode, Phase phase, String ticket) {
    return new Publication(
        node,
        storageNode,
        phase,
        ticket,
        Map.of(),
        Optional.empty(),
        0,
        OptionalLong.empty(),
        Optional.empty());
  }

  public Publication inPhase(Phase next, String newTicket) {
    return with().phase(next).ticket(newTicket).failure(Optional.empty()).build();
  }

  public boolean isLeaving() {
    return phase == Phase.UNMOUNTING || phase == Phase.DETACHING;
  }

  public VolumePublishStatus toStatus() {
    String state =
        switch (phase) {
          case ATTACHING, REATTACHING -> "pending-publish";
          case PUBLISHED -> "published";
          case UNMOUNTING -> "pending-node-unpublish";
          case DETACHING -> "pending-controller-unpublish";
        };
    return new VolumePublishStatus(
        Optional.of(node.value()),
        Optional.of(state),
        Optional.of(context).filter(all -> !all.isEmpty()));
  }
}
