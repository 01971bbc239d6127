package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.meta.Release;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Says which node runs which release, while an upgrade is unfinished. */
public final class MixedReleases {
  private MixedReleases() {}

  public static Optional<String> warning(ClusterState state) {
    SortedMap<Release, List<String>> names =
        state.nodes().stream()
            .filter(node -> node.release().isPresent() && NodeConditions.isMember(state, node))
            .collect(
                Collectors.groupingBy(
                    node -> node.release().orElseThrow(),
                    TreeMap::new,
                    Collectors.mapping(Node::displayName, Collectors.toList())));
    return names.size() < 2
        ? Optional.empty()
        : Optional.of(
            names.entrySet().stream()
                .map(one -> one.getKey().text() + " on " + Words.names(one.getValue()))
                .collect(
                    Collectors.joining(
                        "; ",
                        "WARNING: The nodes run different versions of Waggle: ",
                        ". Finish the upgrade.")));
  }
}
