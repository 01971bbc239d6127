package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.NumberRuns;
import dev.waggle.manager.core.state.Releases;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Freed addresses and VNIs that may still be in some node's network table. That node still sends
 * the former service's traffic there, so only that service may reuse them.
 */
final class StaleAddresses {
  private final Releases releases;
  private final SortedMap<NodeId, AbsentNode> absentNodes = new TreeMap<>();

  /** The numbers pinned by any absent node, by space. Computed lazily. */
  private final Map<String, NumberRuns> pinnedBySpace = new HashMap<>();

  private record AbsentNode(
      String hostname, Map<String, String> stored, Map<String, NumberRuns> runs) {
    static AbsentNode of(Node node, Map<String, String> stored) {
      Map<String, NumberRuns> runs = new HashMap<>();
      stored.forEach((space, text) -> runs.put(space, NumberRuns.parse(text)));
      return new AbsentNode(node.hostname(), stored, runs);
    }

    boolean has(AllocatedNumber freed) {
      NumberRuns numbers = runs.get(freed.space());
      return numbers != null && numbers.contains(freed.number());
    }
  }

  StaleAddresses(Releases releases) {
    this.releases = releases;
  }

  /** Updates the pins from the state. Returns the spaces in which numbers may be unpinned. */
  Set<String> update(Draft draft) {
    Set<String> spaces = new HashSet<>(releases.takeConfirmed());
    Set<NodeId> toCheck = draft.changedNodes();
    if (draft.isFullCheck()) {
      toCheck.addAll(absentNodes.keySet());
    }
    for (NodeId id : toCheck) {
      Optional<Node> node = draft.state().nodes().get(id);
      Map<String, String> current =
          node.flatMap(found -> Impairment.of(found).lastTable())
              .map(Impairment.LastTable::numbers)
              .orElse(Map.of());
      Map<String, String> before =
          Optional.ofNullable(absentNodes.get(id)).map(AbsentNode::stored).orElse(Map.of());
      if (!current.equals(before)) {
        spaces.addAll(before.keySet());
        spaces.addAll(current.keySet()); // so that waiting tasks name the absent node
        pinnedBySpace.clear();
        absentNodes.remove(id);
        if (!current.isEmpty()) {
          absentNodes.put(id, AbsentNode.of(node.orElseThrow(), current));
        }
      }
    }
    return spaces;
  }

  boolean isPinned(AllocatedNumber freed) {
    return releases.isUnconfirmed(freed)
        || pinnedBySpace.computeIfAbsent(freed.space(), this::union).contains(freed.number());
  }

  private NumberRuns union(String space) {
    return absentNodes.values().stream()
        .flatMap(node -> Stream.ofNullable(node.runs().get(space)))
        .reduce(NumberRuns.parse(""), NumberRuns::union);
  }

  /** Returns the hostname of an absent node that pins the number. */
  Optional<String> holder(AllocatedNumber freed) {
    return absentNodes.values().stream()
        .filter(node -> node.has(freed))
        .findFirst()
        .map(AbsentNode::hostname);
  }

  boolean belongsTo(AllocatedNumber freed, ServiceId service) {
    return releases.ownerOf(freed).filter(service::equals).isPresent();
  }

  /** Records that an allocation waits for this pinned number. */
  void await(AllocatedNumber freed) {
    releases.await(freed);
  }
}
