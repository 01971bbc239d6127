package dev.waggle.manager.core.deciders.data;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.data.DataReport;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The nodes' answers to one query. Each node that was asked is in one of the maps.
 *
 * @param silent why a node gave no answer, as a phrase such as {@code is Down}
 */
public record Inventory(Map<NodeId, DataReport> reports, Map<NodeId, String> silent) {
  public static final Inventory NONE = new Inventory(Map.of(), Map.of());

  public Inventory {
    reports = Collections.unmodifiableMap(new TreeMap<>(reports));
    silent = Collections.unmodifiableMap(new TreeMap<>(silent));
  }

  /** Adds the answers of nodes that were asked again. */
  public Inventory and(Inventory later) {
    Map<NodeId, DataReport> all = new TreeMap<>(reports);
    all.putAll(later.reports);
    Map<NodeId, String> still = new TreeMap<>(silent);
    still.putAll(later.silent);
    still.keySet().removeAll(all.keySet());
    return new Inventory(all, still);
  }

  /** Returns why the node sent no report, such as {@code host2 is Down}. */
  public String whySilent(Node node) {
    return node.displayName() + " " + silent.getOrDefault(node.id(), "does not answer");
  }
}
