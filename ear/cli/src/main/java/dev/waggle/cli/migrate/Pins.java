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
 * @param open whether any constraint is unresolved
 */
record Pins(ServiceSpec spec, List<String> notes, boolean open) {

  /** Translates the constraints of a service that does not exist in this swarm yet. */
  static Pins created(ServiceSpec copy, Inventory docker, Inventory here) {
    List<String> interim =
        Constraints.of(copy).stream()
            .map(one -> excludes(one) ? Constraints.byHostname(one, docker) : one)
            .toList();
    return of(copy, Constraints.replaced(copy, interim), docker, here);
  }

  private static boolean excludes(String expression) {
    return Constraints.onNodeId(expression)
        .filter(onId -> onId.operator() == Operator.NOT_EQUAL)
        .isPresent();
  }

  /** Translates the constraints that the spec {@code own} took from Docker's {@code old}. */
  static Pins of(ServiceSpec old, ServiceSpec own, Inventory docker, Inventory here) {
    List<String> constraints = new ArrayList<>(Constraints.of(own));
    List<String> notes = new ArrayList<>();
    boolean open = false;
    for (String expression : Constraints.of(old)) {
      Optional<Constraint> onId = Constraints.onNodeId(expression);
      Optional<Node> pinned = onId.flatMap(it -> Constraints.node(it, docker));
      // Released versions wrote the host name for both operators.
      String byName = Constraints.byHostname(expression, docker);
      int at = indexOf(expression, constraints);
      if (at < 0 && indexOf(byName, Constraints.of(old)) < 0) {
        at = indexOf(byName, constraints);
      }
      if (at < 0 || onId.isEmpty()) {
        continue;
      }
      if (pinned.isEmpty()) {
        // The node was removed from Docker's swarm, so its hostname is unknown.
        List<String> unknown = unknown(constraints.get(at), own, here);
        notes.addAll(unknown);
        open |= !unknown.isEmpty();
        continue;
      }
      Machine machine = Machine.of(pinned.get(), docker, here);
      String key = "node.id" + onId.orElseThrow().operator().sign();
      if (machine.known().isPresent()) {
        Node node = machine.known().get();
        constraints.set(at, key + node.id());
        notes.add(
            "Its constraint %s becomes %s%s. Change its stack file, too."
                .formatted(expression, key, Machine.describe(node)));
        continue;
      }
      open = true;
      String interim = constraints.get(at);
      notes.add(
          "Its constraint %s waits for the new id of %s. Change its stack file then, too."
              .formatted(interim, pinned.get().hostname()));
      notes.add(machine.whyUnmatched());
      machine
          .candidate()
          .map(node -> replacing(interim, key + node.id(), own))
          .ifPresent(notes::add);
    }
    return new Pins(Constraints.replaced(own, constraints), notes, open);
  }

  /** Returns notes on the {@code node.id==} constraints that match no node of this swarm. */
  static List<String> unsatisfiable(ServiceSpec spec, Inventory here) {
    List<String> notes = new ArrayList<>();
    Constraints.of(spec).stream()
        .filter(one -> !excludes(one))
        .forEach(one -> notes.addAll(unknown(one, spec, here)));
    if (!notes.isEmpty()) {
      notes.add(
          "Or import again, if the machine has joined and Docker or the file still lists it.");
    }
    return notes;
  }

  /** Returns notes if the constraint has a node id that this swarm does not know. */
  private static List<String> unknown(String expression, ServiceSpec spec, Inventory here) {
    return Constraints.onNodeId(expression)
        .filter(onId -> Constraints.node(onId, here).isEmpty())
        .map(
            onId ->
                List.of(
                    "Its constraint %s names no node here, so it %s."
                        .formatted(
                            expression, excludes(expression) ? "excludes none" : "runs nowhere"),
                    "Take the machine's NEW_ID from docker node ls, also for its stack file:",
                    replacing(expression, "node.id" + onId.operator().sign() + "NEW_ID", spec)))
        .orElse(List.of());
  }

  private static String replacing(String old, String constraint, ServiceSpec spec) {
    return "  docker service update --detach --constraint-rm %s --constraint-add %s %s"
        .formatted(Text.quoted(old), Text.quoted(constraint), Text.quoted(spec.nameOrEmpty()));
  }

  /** Finds a constraint in the list, ignoring whitespace. */
  private static int indexOf(String expression, List<String> constraints) {
    return constraints.stream()
        .map(one -> ConstraintParser.parseAll(List.of(one)))
        .toList()
        .indexOf(ConstraintParser.parseAll(List.of(expression)));
  }
}
