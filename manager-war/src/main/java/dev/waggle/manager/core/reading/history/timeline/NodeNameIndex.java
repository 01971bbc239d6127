package dev.waggle.manager.core.reading.history.timeline;

import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Resolves the node ids in history rows to hostnames, including those of removed nodes. */
final class NodeNameIndex {
  private static final int SHORT_ID = 12;
  private static final String NODE = "node ";

  private final ClusterState state;
  private final Map<String, String> namesFromRows = new HashMap<>();

  NodeNameIndex(ClusterState state) {
    this.state = state;
  }

  /** Remembers a node's name. Read backwards, its removal comes before all its other rows. */
  void remember(HistoryRow row) {
    if (row.type().equals("node")) {
      row.facts()
          .name()
          .filter(name -> !name.isEmpty())
          .ifPresent(name -> namesFromRows.putIfAbsent(row.id(), name));
    }
  }

  String of(String id) {
    if (!Ids.isWellFormed(id)) {
      return id;
    }
    return state
        .nodes()
        .get(new NodeId(id))
        .map(Node::hostname)
        .filter(name -> !name.isEmpty())
        .orElseGet(() -> namesFromRows.getOrDefault(id, id.substring(0, SHORT_ID)));
  }

  /** Returns the row's author and node, such as "anna @ host1". */
  Optional<String> author(HistoryRow row) {
    return row.by().map(by -> Words.actor(by, this::withHostname));
  }

  private String withHostname(String caller) {
    int last = caller.lastIndexOf(' ') + 1;
    boolean endsInNode = caller.contains(" @ ") || caller.startsWith(NODE);
    return endsInNode ? caller.substring(0, last) + of(caller.substring(last)) : caller;
  }

  /** Returns the client who made the change, such as "anna"; empty for a policy. */
  Optional<String> clientName(HistoryRow row) {
    Optional<String> author = row.isByClient() ? row.by() : Optional.empty();
    return author.map(by -> Words.actor(by, caller -> withHostname(caller).split(" @ ", 2)[0]));
  }

  /** Returns a task's name, such as "web.3", or just "web" for a global service. */
  static String task(HistoryRow row) {
    String name = row.facts().name().orElse(row.id());
    return row.facts().slot().isPresent() ? name : service(row);
  }

  static String service(HistoryRow row) {
    String name = row.facts().name().orElse("");
    int dot = name.lastIndexOf('.');
    return dot > 0 ? name.substring(0, dot) : "a removed service";
  }
}
