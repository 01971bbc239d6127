package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.deciders.csi.VolumeOrders;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Volume;
import dev.waggle.model.spec.Payload;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.volume.VolumeOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tells one node which cluster (CSI) volumes to handle. Sends the full list on each change. */
final class VolumeFeed {
  private Optional<ManagerMessage.Volumes> lastSent = Optional.empty();

  /** The nodes whose orders the entry may have changed. */
  static Stream<NodeId> affectedNodes(Applied entry) {
    boolean secrets =
        !entry.state().volumes().isEmpty()
            && entry.events().stream().anyMatch(event -> event.ref().kind() == ObjectKind.SECRET);
    Stream<Volume> changed =
        entry.events().stream()
            .filter(event -> event.ref().kind() == ObjectKind.VOLUME)
            .flatMap(event -> Stream.concat(event.before().stream(), event.after().stream()))
            .map(Volume.class::cast);
    return Stream.concat(changed, secrets ? entry.state().volumes().stream() : Stream.empty())
        .flatMap(VolumeOrders::nodesOf);
  }

  Optional<ManagerMessage.Volumes> next(ClusterState state, Node node, long term) {
    // A node with a CSI plugin also gets an empty list, so that it unmounts leftovers.
    boolean wantsEmptyList = lastSent.isPresent() || node.description().csiInfo().isPresent();
    List<VolumeOrder> orders =
        state.volumes().isEmpty() ? List.of() : VolumeOrders.of(state, node.id());
    if (!wantsEmptyList && orders.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Payload> secrets = new TreeMap<>();
    orders.stream()
        .flatMap(order -> order.volume().secrets().values().stream())
        .forEach(name ->
            state
                .secretNamed(name)
                .flatMap(secret -> secret.spec().data())
                .ifPresent(data -> secrets.put(name, data)));
    Fence fence = AssignmentPlanner.fence(state, term);
    if (lastSent
        .filter(last ->
            last.orders().equals(orders)
                && last.secrets().equals(secrets)
                && last.fence().epoch() == fence.epoch())
        .isPresent()) {
      return Optional.empty();
    }
    lastSent = Optional.of(new ManagerMessage.Volumes(fence, orders, secrets));
    return lastSent;
  }
}
