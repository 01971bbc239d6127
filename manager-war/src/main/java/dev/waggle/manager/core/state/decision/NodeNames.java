package dev.waggle.manager.core.state.decision;

import dev.waggle.model.object.Node;
import java.util.List;
import java.util.stream.Collectors;

/** Formats a list of nodes for a message. */
public final class NodeNames {
  private static final int MAX = 10;

  private NodeNames() {}

  public static String of(List<Node> nodes) {
    String first =
        nodes.stream().map(Node::displayName).sorted().limit(MAX).collect(Collectors.joining(", "));
    return nodes.size() > MAX ? first + " and " + (nodes.size() - MAX) + " more" : first;
  }
}
