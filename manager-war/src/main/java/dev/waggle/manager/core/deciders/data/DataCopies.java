package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.HostPath;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The nodes' reports about one volume or path.
 *
 * @param filled the nodes where it has content, each with an id that is equal for the same copy
 * @param empty the nodes where it is empty
 * @param silent for each node without a usable report, its name and the reason
 * @param shared whether all nodes see the same storage, or it is a socket or device
 * @param isNowhere whether every node reported it missing, and none has left the swarm with it
 */
public record DataCopies(
    LocalData data,
    Map<NodeId, String> filled,
    Set<NodeId> empty,
    Map<NodeId, String> silent,
    boolean shared,
    boolean isNowhere) {
  private static final String NETWORK = "network";

  /**
   * @param mustShare the nodes that must see the same storage for the data to count as shared
   */
  public static DataCopies of(
      ClusterState state, Inventory inventory, LocalData data, Predicate<Node> mustShare) {
    Map<NodeId, String> filled = new TreeMap<>();
    Set<NodeId> empty = new TreeSet<>();
    Map<NodeId, String> silent = new TreeMap<>();
    Map<NodeId, HostPath> compared = new HashMap<>();
    Map<NodeId, HostPath> all = new HashMap<>();
    for (Node node : DataSearch.nodesOf(state)) {
      DataReport report = inventory.reports().get(node.id());
      if (NodePins.isGivenUp(node, data.key())) {
        continue;
      }
      if (report == null) {
        silent.put(node.id(), inventory.whySilent(node));
        continue;
      }
      if (!NodePins.has(node, data.key())
          && !NodePins.note(node, data.key()).movedAway()
          && Takeover.bringsOldCopy(state, report, data)) {
        silent.put(node.id(), node.displayName() + " has just joined again");
        continue;
      }
      HostPath reported = lookUp(report, data);
      switch (reported.content()) {
        case FILLED -> filled.put(node.id(), reported.network() ? NETWORK : reported.identity());
        case EMPTY -> empty.add(node.id());
        case UNKNOWN -> silent.put(node.id(), node.displayName() + " cannot read it");
        case MISSING, SPECIAL -> {}
      }
      if ((reported.content() != Content.MISSING || !NodeConditions.losesTasks(state, node.id()))
          && reported.content() != Content.UNKNOWN) {
        all.put(node.id(), reported);
        if (mustShare.test(node)) {
          compared.put(node.id(), reported);
        }
      }
    }
    // What all nodes share is shared, even if constraints leave one node or none to compare.
    if (compared.size() < 2 && isShared(all.values())) {
      compared.putAll(all);
    }
    boolean shared = isShared(compared.values());
    filled.replaceAll((node, copy) -> shared && compared.containsKey(node) ? NETWORK : copy);
    boolean nowhere =
        filled.isEmpty()
            && empty.isEmpty()
            && silent.isEmpty()
            && compared.values().stream().allMatch(one -> one.content() == Content.MISSING)
            && state.nodes().stream()
                .noneMatch(node ->
                    NodePins.has(node, data.key()) && NodeConditions.hasLeft(state, node.id()));
    return new DataCopies(data, filled, empty, silent, shared, nowhere);
  }

  public static DataCopies of(ClusterState state, Inventory inventory, LocalData data) {
    return of(state, inventory, data, _ -> true);
  }

  /** Looks the data up in a report. A volume is treated as a path in its engine's storage. */
  public static HostPath lookUp(DataReport report, LocalData data) {
    if (data.path().isPresent()) {
      return report.paths().stream()
          .filter(one -> one.path().equals(data.path().get()))
          .findFirst()
          .orElse(new HostPath("", Content.UNKNOWN, "", "", false));
    }
    if (report.remoteVolumes().contains(data.source())) {
      return new HostPath("", Content.FILLED, "", "", true);
    }
    Optional<DataReport.VolumeCopy> copy =
        report.volumes().stream().filter(one -> one.name().equals(data.source())).findFirst();
    Content content =
        copy.map(one -> one.empty() ? Content.EMPTY : Content.FILLED).orElse(Content.MISSING);
    return new HostPath("", content, "", report.storage(), false);
  }

  /** Allows one local copy among network mounts, because a node may be the file server. */
  private static boolean isShared(Collection<HostPath> reported) {
    return (reported.stream().anyMatch(one -> one.content() == Content.SPECIAL)
            && reported.stream().noneMatch(one -> one.content() == Content.FILLED))
        || ((reported.size() > 1 || reported.stream().anyMatch(HostPath::network))
            && reported.stream().map(one -> one.content() + one.anchor()).distinct().count() == 1
            && reported.stream()
                    .filter(one -> !one.network())
                    .map(HostPath::identity)
                    .distinct()
                    .count()
                <= 1);
  }

  /** How many different copies with content these nodes have. */
  public long copiesOn(Collection<NodeId> nodes) {
    return nodes.stream().filter(filled::containsKey).map(filled::get).distinct().count();
  }

  public long copies() {
    return copiesOn(filled.keySet());
  }

  public boolean isOn(NodeId node) {
    return filled.containsKey(node) || empty.contains(node);
  }
}
