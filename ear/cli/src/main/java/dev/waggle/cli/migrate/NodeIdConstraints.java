package dev.waggle.cli.migrate;

import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.Constraint.Operator;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Translates the {@code node.id} constraints of a Docker service to this swarm's node ids. Until
 * the node is found in this swarm, {@code ==} keeps Docker's id, which matches no node, and {@code
 * !=} uses the hostname.
 *
 * @param spec the spec for this swarm, with the ids that are known so far
 * @param notes descriptions of the changed and the unresolved constraints
 * @param unresolved whether any constraint is unresolved
 */
record NodeIdConstraints(ServiceSpec spec, List<String> notes, boolean unresolved) {

  /** Translates the constraints of a service that does not exist in this swarm yet. */
  static NodeIdConstraints ofNewService(ServiceSpec copy, Inventory docker, Inventory waggle) {
    List<String> interim =
        Constraints.of(copy).stream()
            .map(one -> excludes(one) ? Constraints.byHostname(one, docker) : one)
            .toList();
    return of(copy, Constraints.replace(copy, interim), docker, waggle);
  }

  private static boolean excludes(String expression) {
    return Constraints.parseNodeId(expression)
        .filter(onId -> onId.operator() == Operator.NOT_EQUAL)
        .isPresent();
  }

  /** Translates the constraints that the spec {@code target} took from Docker's {@code source}. */
  static NodeIdConstraints of(
      ServiceSpec source, ServiceSpec target, Inventory docker, Inventory waggle) {
    List<String> constraints = new ArrayList<>(Constraints.of(target));
    List<String> notes = new ArrayList<>();
    boolean unresolved = false;
    for (String expression : Constraints.of(source)) {
      Optional<Constraint> onId = Constraints.parseNodeId(expression);
      Optional<Node> pinned = onId.flatMap(it -> Constraints.node(it, docker));
      // Released versions wrote the host name for both operators.
      String byName = Constraints.byHostname(expression, docker);
      int at = indexOf(expression, constraints);
      if (at < 0 && indexOf(byName, Constraints.of(source)) < 0) {
        at = indexOf(byName, constraints);
      }
      if (at < 0 || onId.isEmpty()) {
        continue;
      }
      if (pinned.isEmpty()) {
        // The node was removed from Docker's swarm, so its hostname is unknown.
        List<String> unknown = unknownIdNotes(constraints.get(at), target, waggle);
        notes.addAll(unknown);
        unresolved |= !unknown.isEmpty();
        continue;
      }
      NodeMatch machine = NodeMatch.of(pinned.get(), docker, waggle);
      String key = "node.id" + onId.orElseThrow().operator().sign();
      if (machine.match().isPresent()) {
        Node node = machine.match().get();
        constraints.set(at, key + node.id());
        notes.add(
            "Its constraint %s becomes %s%s. Change its stack file, too."
                .formatted(expression, key, NodeMatch.describe(node)));
        continue;
      }
      unresolved = true;
      String interim = constraints.get(at);
      notes.add(
          "Its constraint %s waits for the new id of %s. Change its stack file then, too."
              .formatted(interim, pinned.get().hostname()));
      notes.add(machine.whyUnmatched());
      machine
          .candidate()
          .map(node -> updateCommand(interim, key + node.id(), target))
          .ifPresent(notes::add);
    }
    return new NodeIdConstraints(Constraints.replace(target, constraints), notes, unresolved);
  }

  /** Returns notes on the {@code node.id==} constraints that match no node of this swarm. */
  static List<String> unsatisfiable(ServiceSpec spec, Inventory waggle) {
    List<String> notes = new ArrayList<>();
    Constraints.of(spec).stream()
        .filter(one -> !excludes(one))
        .forEach(one -> notes.addAll(unknownIdNotes(one, spec, waggle)));
    if (!notes.isEmpty()) {
      notes.add(
          "Or import again, if the machine has joined and Docker or the file still lists it.");
    }
    return notes;
  }

  /** Returns notes if the constraint has a node id that this swarm does not know. */
  private static List<String> unknownIdNotes(
      String expression, ServiceSpec spec, Inventory waggle) {
    return Constraints.parseNodeId(expression)
        .filter(onId -> Constraints.node(onId, waggle).isEmpty())
        .map(onId ->
            List.of(
                "Its constraint %s names no node here, so it %s."
                    .formatted(expression, excludes(expression) ? "excludes none" : "runs nowhere"),
                "Take the machine's NEW_ID from docker node ls, also for its stack file:",
                updateCommand(expression, "node.id" + onId.operator().sign() + "NEW_ID", spec)))
        .orElse(List.of());
  }

  private static String updateCommand(String source, String constraint, ServiceSpec spec) {
    return "  docker service update --detach --constraint-rm %s --constraint-add %s %s"
        .formatted(Text.quoted(source), Text.quoted(constraint), Text.quoted(spec.nameOrEmpty()));
  }

  /** Finds a constraint in the list, ignoring whitespace. */
  private static int indexOf(String expression, List<String> constraints) {
    return constraints.stream()
        .map(one -> ConstraintParser.parseAll(List.of(one)))
        .toList()
        .indexOf(ConstraintParser.parseAll(List.of(expression)));
  }
}
