package dev.waggle.manager.core.deciders.csi;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.Publication.Holder;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.spec.Driver;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives each agent's orders (attach, mount and so on) for cluster volumes from the state. */
public final class VolumeOrders {
  private VolumeOrders() {}

  /** An order, its id ({@code ticket}), and the volume's attachment to a node, if it has one. */
  record Work(Action action, String ticket, Optional<Publication> publication) {
    Work(Action action, Publication pub) {
      this(action, pub.ticket(), Optional.of(pub));
    }
  }

  public static List<VolumeOrder> of(ClusterState state, NodeId node) {
    return state.volumes().stream()
        .flatMap(volume -> workOf(state, volume, node).map(work -> order(state, volume, work)))
        .toList();
  }

  /** Returns the nodes that may have an order for the volume. */
  public static Stream<NodeId> nodesOf(Volume volume) {
    return Stream.concat(
        volume.bookkeeping().controller().stream(),
        volume.publications().stream().map(Publication::node));
  }

  static boolean needsController(Volume volume) {
    return controllerWork(volume).findAny().isPresent();
  }

  static Stream<Work> workOf(ClusterState state, Volume volume, NodeId node) {
    if (!VolumeReconciler.isOfThisEpoch(state, volume)) {
      return volume.publicationOn(node).map(pub -> new Work(Action.AWAIT, pub)).stream();
    }
    boolean controls =
        volume.bookkeeping().controller().equals(Optional.of(node))
            && volume.bookkeeping().handoverAtMillis().isEmpty();
    return Stream.concat(
        controls ? controllerWork(volume) : Stream.empty(),
        volume.publicationOn(node).stream().flatMap(VolumeOrders::nodeWork));
  }

  private static Stream<Work> controllerWork(Volume volume) {
    if (volume.info().isEmpty()
        || volume.bookkeeping().pendingDelete() && volume.publications().isEmpty()) {
      Action action = volume.info().isEmpty() ? Action.CREATE : Action.DELETE;
      return Stream.of(new Work(action, action + volume.key(), Optional.empty()));
    }
    return volume.publications().stream()
        .flatMap(pub ->
            switch (pub.phase()) {
              case ATTACHING, REATTACHING ->
                  conflict(volume, pub).isEmpty()
                      ? Stream.of(new Work(Action.ATTACH, pub))
                      : Stream.empty();
              case DETACHING -> Stream.of(new Work(Action.DETACH, pub));
              case PUBLISHED, UNMOUNTING -> Stream.empty();
            });
  }

  private static Stream<Work> nodeWork(Publication pub) {
    Stream<Work> confirm =
        pub
            .holder()
            .filter(Holder::ended)
            .map(holder -> new Work(Action.CONFIRM, holder.ticket(), Optional.of(pub)))
            .stream();
    return switch (pub.phase()) {
      case ATTACHING, REATTACHING -> Stream.concat(confirm, Stream.of(new Work(Action.AWAIT, pub)));
      case PUBLISHED -> Stream.concat(confirm, Stream.of(new Work(Action.MOUNT, pub)));
      case UNMOUNTING -> Stream.of(new Work(Action.UNMOUNT, pub));
      case DETACHING -> Stream.empty();
    };
  }

  /** Returns another node's attachment that must end first. Occurs only after a swarm restore. */
  private static Optional<Publication> conflict(Volume volume, Publication pub) {
    boolean single = volume.spec().isSingleNode();
    return !single && pub.holder().isEmpty()
        ? Optional.empty()
        : volume.publications().stream()
            .filter(
                other -> !other.node().equals(pub.node()) && (single || other.holder().isPresent()))
            .findFirst();
  }

  static VolumeOrder order(ClusterState state, Volume volume, Work work) {
    Optional<Publication> pub = work.publication();
    Optional<String> failure =
        pub.isPresent() ? pub.get().failure() : volume.bookkeeping().failure();
    if (work.action() == Action.AWAIT) {
      failure =
          pub.flatMap(own -> conflict(volume, own))
              .map(other -> "it " + VolumeTroubles.heldBy(state, volume, other))
              .or(() -> VolumeTroubles.ofController(state, volume))
              .or(() -> pub.flatMap(Publication::failure));
    }
    return new VolumeOrder(
        work.ticket(),
        work.action(),
        subject(volume, work.action()),
        pub.map(Publication::storageNode).orElse(""),
        pub.map(Publication::context).orElse(Map.of()),
        pub.flatMap(Publication::holder).flatMap(Holder::task),
        failure);
  }

  private static VolumeOrder.Subject subject(Volume volume, Action action) {
    VolumeOrder.Subject full =
        new VolumeOrder.Subject(
            volume.id(),
            volume.name(),
            volume.plugin(),
            Optional.of(volume.spec()),
            action == Action.CREATE
                ? volume.bookkeeping().driver().flatMap(Driver::options).orElse(Map.of())
                : Map.of(),
            volume.bookkeeping().secrets(),
            volume.info().flatMap(VolumeDetails::volumeId).orElse(""),
            volume.info().flatMap(VolumeDetails::volumeContext).orElse(Map.of()));
    return action.isOfController() || action == Action.MOUNT ? full : full.forUnmount();
  }
}
