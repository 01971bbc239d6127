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

/** Rows name nodes by id. People know them by name, also after their removal. */
final class NodeNameIndex {
  private static final int SHORT_ID = 12;
  private static final String NODE = "node ";

  private final ClusterState state;
  private final Map<String, String> seen = new HashMap<>();

  NodeNameIndex(ClusterState state) {
    this.state = state;
  }

  /**
   * A node's removal is its newest row, so a reader that goes backwards learns the name in time.
   */
  void learn(HistoryRow row) {
    if (row.type().equals("node")) {
      row.facts()
          .name()
          .filter(name -> !name.isEmpty())
          .ifPresent(name -> seen.putIfAbsent(row.id(), name));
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
        .orElseGet(() -> seen.getOrDefault(id, id.substring(0, SHORT_ID)));
  }

  /** As "anna @ host1". */
  Optional<String> who(HistoryRow row) {
    return row.by()
        .map(Words::actor)
        .map(
            by -> {
              int last = by.lastIndexOf(' ') + 1;
              boolean endsInNode = by.contains(" @ ") || by.startsWith(NODE);
              return endsInNode ? by.substring(0, last) + of(by.substring(last)) : by;
            });
  }

  /** As "anna"; a policy is nobody. */
  Optional<String> subject(HistoryRow row) {
    return who(row)
        .filter(any -> row.wasAsked())
        .map(who -> who.contains(" @ ") ? who.substring(0, who.lastIndexOf(" @ ")) : who);
  }

  /** As "web.3"; the task of a global service, which has a node's id there, as "web". */
  static String task(HistoryRow row) {
    String name = row.facts().name().orElse(row.id());
    return row.facts().slot().isPresent() ? name : service(row);
  }

  /** The service of a task. */
  static String service(HistoryRow row) {
    String name = row.facts().name().orElse("");
    int dot = name.lastIndexOf('.');
    return dot > 0 ? name.substring(0, dot) : "a removed service";
  }
}
