package dev.waggle.manager.core.deciders.csi;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.Publication.Phase;
import java.util.Optional;

/** Explains to the operator why a cluster volume is stuck. */
public final class VolumeTroubles {
  private VolumeTroubles() {}

  public static Optional<String> of(ClusterState state, Volume volume) {
    return ofController(state, volume)
        .or(volume.bookkeeping()::failure)
        .or(() ->
            volume.publications().stream()
                .filter(publication ->
                    publication.failure().isPresent()
                        || NodeConditions.isLost(state, publication.node()))
                .findFirst()
                .map(publication -> "it " + heldBy(state, volume, publication)));
  }

  static Optional<String> ofController(ClusterState state, Volume volume) {
    Optional<NodeId> controller = volume.bookkeeping().controller();
    if (volume.bookkeeping().handoverAtMillis().isPresent()) {
      return controller.map(id ->
          "manager " + name(state, id) + " is away, and its last call to the plugin must expire");
    }
    return controller.isEmpty() && VolumeOrders.needsController(volume)
        ? Optional.of("install and enable the CSI plugin " + volume.plugin() + " on a manager")
        : Optional.empty();
  }

  /** Describes which node holds the volume, as the rest of a sentence "the volume …". */
  static String heldBy(ClusterState state, Volume volume, Publication publication) {
    String name = name(state, publication.node());
    boolean nodeExists = state.nodes().contains(publication.node());
    if (nodeExists
        && publication.phase() != Phase.DETACHING
        && NodeConditions.isLost(state, publication.node())) {
      return "may be in use on "
          + name
          + ", which is down: start that node, or power it off and run docker node rm "
          + publication.node();
    }
    return (publication.isLeaving() || !nodeExists ? "is being released by " : "is in use on ")
        + name
        + ofController(state, volume).or(publication::failure).map(": "::concat).orElse("");
  }

  private static String name(ClusterState state, NodeId id) {
    return state.nodes().get(id).map(Node::displayName).orElse(id.value());
  }
}
