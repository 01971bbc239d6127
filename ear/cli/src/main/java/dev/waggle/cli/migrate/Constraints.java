package dev.waggle.cli.migrate;

import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.List;
import java.util.Optional;

/** A service's placement constraints. */
final class Constraints {
  private Constraints() {}

  static List<String> of(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().placementOrDefault().constraintsOrEmpty();
  }

  static ServiceSpec replace(ServiceSpec spec, List<String> constraints) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    return constraints.equals(of(spec))
        ? spec
        : spec.withTaskTemplate(
            task.withPlacement(task.placementOrDefault().withConstraints(constraints)));
  }

  /** Parses a constraint. Empty unless its key is {@code node.id}. */
  static Optional<Constraint> parseNodeId(String expression) {
    return ConstraintParser.parseAll(List.of(expression))
        .map(all -> all.getFirst())
        .filter(constraint -> constraint.key().equalsIgnoreCase("node.id"));
  }

  static Optional<Node> node(Constraint onId, Inventory swarm) {
    return swarm.nodes().stream()
        .filter(node -> node.key().equalsIgnoreCase(onId.value()))
        .findFirst();
  }

  /** Rewrites a node id constraint to use the hostname, because ids differ between swarms. */
  static String byHostname(String expression, Inventory swarm) {
    return parseNodeId(expression)
        .flatMap(onId ->
            node(onId, swarm)
                .map(node -> "node.hostname" + onId.operator().sign() + node.hostname()))
        .orElse(expression);
  }

  static ServiceSpec byHostname(ServiceSpec spec, Inventory swarm) {
    return replace(spec, of(spec).stream().map(one -> byHostname(one, swarm)).toList());
  }

  /** Returns whether the node meets all constraints. The API has its role only in the spec. */
  static boolean allow(ServiceSpec spec, Node node) {
    Node withRole =
        node.withBookkeeping(Node.Bookkeeping.WORKER.withObservedRole(node.spec().wantedRole()));
    return ConstraintParser.parseAll(of(spec))
        .filter(all -> ConstraintMatcher.matches(withRole, all))
        .isPresent();
  }
}
