package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Holding;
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
final class Pins {
  private final Releases releases;
  private final SortedMap<NodeId, Absent> absent = new TreeMap<>();

  /** The numbers pinned by any absent node, by space. Computed lazily. */
  private final Map<String, NumberRuns> ofAll = new HashMap<>();

  private record Absent(String hostname, Map<String, String> stored, Map<String, NumberRuns> runs) {
    static Absent of(Node node, Map<String, String> stored) {
      Map<String, NumberRuns> runs = new HashMap<>();
      stored.forEach((space, text) -> runs.put(space, NumberRuns.parse(text)));
      return new Absent(node.hostname(), stored, runs);
    }

    boolean has(Holding free) {
      NumberRuns numbers = runs.get(free.space());
      return numbers != null && numbers.contains(free.number());
    }
  }

  Pins(Releases releases) {
    this.releases = releases;
  }

  /** Updates the pins from the state. Returns the spaces in which numbers may be unpinned. */
  Set<String> update(Draft draft) {
    Set<String> spaces = new HashSet<>(releases.takeConfirmed());
    Set<NodeId> due = draft.changedNodes();
    if (draft.isAboutEverything()) {
      due.addAll(absent.keySet());
    }
    for (NodeId id : due) {
      Optional<Node> node = draft.state().nodes().get(id);
      Map<String, String> now =
          node.flatMap(found -> Impairment.of(found).lastTable())
              .map(Impairment.LastTable::numbers)
              .orElse(Map.of());
      Map<String, String> before =
          Optional.ofNullable(absent.get(id)).map(Absent::stored).orElse(Map.of());
      if (!now.equals(before)) {
        spaces.addAll(before.keySet());
        spaces.addAll(now.keySet()); // so that waiting tasks name the absent node
        ofAll.clear();
        absent.remove(id);
        node.filter(found -> !now.isEmpty())
            .ifPresent(found -> absent.put(id, Absent.of(found, now)));
      }
    }
    return spaces;
  }

  boolean isPinned(Holding free) {
    return releases.isUnconfirmed(free)
        || ofAll.computeIfAbsent(free.space(), this::union).contains(free.number());
  }

  private NumberRuns union(String space) {
    return absent.values().stream()
        .flatMap(node -> Stream.ofNullable(node.runs().get(space)))
        .reduce(NumberRuns.parse(""), NumberRuns::union);
  }

  /** Returns the hostname of an absent node that pins the number. */
  Optional<String> holder(Holding free) {
    return absent.values().stream()
        .filter(node -> node.has(free))
        .findFirst()
        .map(Absent::hostname);
  }

  boolean belongsTo(Holding free, ServiceId service) {
    return releases.ownerOf(free).filter(service::equals).isPresent();
  }

  /** Records that an allocation waits for this pinned number. */
  void await(Holding free) {
    releases.await(free);
  }
}
