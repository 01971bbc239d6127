package dev.waggle.cli.migrate;

import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Matches a node of Docker's swarm to a node of this swarm by hostname. A worker can claim any
 * hostname, so its address must match too. A manager is trusted: it has every secret anyway.
 *
 * @param match the matching node in this swarm, if the match is certain
 */
record NodeMatch(Node old, List<Node> sameName, Optional<Node> match) {
  static NodeMatch of(Node old, Inventory docker, Inventory waggle) {
    List<Node> sameName = waggle.allNamed(old.hostname());
    boolean unique = docker.allNamed(old.hostname()).size() == 1;
    Optional<Node> only =
        sameName.size() == 1 ? Optional.of(sameName.getFirst()) : Optional.empty();
    return new NodeMatch(
        old,
        sameName,
        only.filter(node ->
            hasSameAddress(old, node) || unique && node.spec().wantedRole() == Role.MANAGER));
  }

  private static boolean hasSameAddress(Node old, Node node) {
    String address = node.status().addr().orElse("");
    return !address.isEmpty() && !address.startsWith("127.") && address.equals(address(old));
  }

  /** Prefers a manager's Raft address, because its status may say 0.0.0.0 or 127.0.0.1. */
  private static String address(Node old) {
    return old.managerStatus()
        .map(manager -> manager.addr().replaceAll("^\\[|]?:\\d+$", ""))
        .or(() -> old.status().addr())
        .orElse("");
  }

  /** Formats a node as {@code ID (host2 at 10.0.0.2)}. */
  static String describe(Node node) {
    return "%s (%s at %s)"
        .formatted(node.id(), node.hostname(), node.status().addr().orElse("no address"));
  }

  /** Returns the only node with this hostname, if the match is not certain. */
  Optional<Node> candidate() {
    return sameName.size() == 1 && match.isEmpty()
        ? Optional.of(sameName.getFirst())
        : Optional.empty();
  }

  /** Explains why no node matches for certain, and what the operator should do. */
  String whyUnmatched() {
    if (sameName.isEmpty()) {
      return old.hostname() + " has not joined. Run the import again when it has.";
    }
    String nodes = sameName.stream().map(NodeMatch::describe).collect(Collectors.joining(", "));
    return sameName.size() > 1
        ? "Several nodes have this host name: %s. Remove or rename all but %s's, which was at %s."
            .formatted(nodes, old.hostname(), address(old))
        : "Any worker can take a host name, and %s was at %s in Docker. If node %s is that machine:"
            .formatted(old.hostname(), address(old), nodes);
  }
}
