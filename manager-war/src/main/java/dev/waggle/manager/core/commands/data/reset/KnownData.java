package dev.waggle.manager.core.commands.data.reset;

import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import java.util.Optional;
import java.util.stream.Stream;

/** Resolves the name that a user gives. The result is never a path that the user has made up. */
final class KnownData {
  private KnownData() {}

  /**
   * @param name a volume, the key of a pin, or a path: a pinned one, an old copy, or one that a
   *     move has set aside
   */
  static LocalData named(ClusterState state, String name) {
    LocalData named = LocalData.named(name);
    // A pin that an operator has set does not know its path.
    Optional<LocalData> withPath =
        Stream.concat(
                state.nodes().stream().map(node -> NodePins.data(node, named.key())),
                state.services().stream()
                    .flatMap(service -> DataClaims.mounted(service.spec()).stream()))
            .filter(data -> data.key().equals(named.key()) && data.path().isPresent())
            .findFirst();
    LocalData data = withPath.orElse(named);
    boolean isKnown =
        data.isBind()
            ? VolumePins.of(state).isPinned(data) || (data.isSetAside() && !name.contains("/../"))
            : Labels.isVolumeName(name);
    if (!isKnown) {
      throw refusal(name + " is no volume or path that \"waggle volume ls\" lists");
    }
    return data;
  }

  /** Refuses while a move copies the data, a part of it, or a directory above it. */
  static void requireAtRest(ClusterState state, LocalData data) {
    for (MovingData moving : MovingData.all(state)) {
      if (moving.move().touches(data)) {
        throw refusal(
            "%s is moving %s: try again when that has ended"
                .formatted(moving.from().displayName(), moving.move().dataAndTarget()));
      }
    }
  }

  /** The node with the pin's label. */
  static Node holder(ClusterState state, LocalData data) {
    return state.nodes().stream()
        .filter(node -> NodePins.has(node, data.key()))
        .findFirst()
        .orElseThrow(
            () -> refusal(data.kindAndName() + " is pinned to no node: see \"waggle volume ls\""));
  }

  static RejectedException refusal(String why) {
    return RejectedException.conflict(why);
  }
}
