package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.cli.migrate.Step.Write;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Plans the import of node labels, matching nodes by {@link Machine}. Role and availability are
 * only reported: operators drain and demote Docker's nodes in order to migrate them, and a later
 * import must not copy that state.
 */
final class NodeSteps {
  private NodeSteps() {}

  static List<Step> of(Inventory docker, Inventory here) {
    return docker.nodes().stream()
        .map(Node::hostname)
        .distinct()
        .map(name -> step(name, docker, here))
        .toList();
  }

  private static Step step(String name, Inventory docker, Inventory here) {
    if (docker.nodesNamed(name).size() > 1) {
      return Step.of(Kind.NODE, name, Action.DIFFERS, "")
          .noting(List.of("Several nodes have this host name: copy their labels yourself."));
    }
    Node old = docker.nodesNamed(name).get(0);
    Machine machine = Machine.of(old, docker, here);
    if (machine.named().size() > 1) {
      return Step.compared(Kind.NODE, name, List.of(machine.whyUnmatched()));
    }
    if (machine.named().isEmpty()) {
      String was = old.spec().wantedRole().apiName() + ", " + availability(old).apiName();
      return Step.of(Kind.NODE, name, Action.LATER, "has not joined; in Docker: " + was);
    }
    Node node = machine.named().get(0);
    Map<String, String> labels = new TreeMap<>(node.spec().labelsOrEmpty());
    List<String> added = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    new TreeMap<>(old.spec().labelsOrEmpty())
        .forEach(
            (key, value) -> {
              String own = labels.putIfAbsent(key, value);
              if (own == null) {
                added.add(key);
              } else if (!own.equals(value)) {
                notes.add("The label " + key + " is " + own + " here, " + value + " in Docker.");
              }
            });
    notes.addAll(otherDifferences(old, node));
    if (machine.known().isEmpty() && !(added.isEmpty() && notes.isEmpty())) {
      return Step.compared(Kind.NODE, name, List.of(machine.whyUnmatched()))
          .noting(added.isEmpty() ? List.of() : List.of(line(node, added, labels)))
          .noting(notes);
    }
    if (added.isEmpty()) {
      return Step.compared(Kind.NODE, name, notes);
    }
    String path = "/nodes/" + node.key() + "/update?version=" + node.version().index();
    return Step.of(
            Kind.NODE,
            name,
            Action.UPDATE,
            "add labels " + String.join(", ", added) + " to " + Machine.describe(node))
        .noting(notes)
        .writing(Write.post(path, node.spec().withLabels(labels)));
  }

  private static String line(Node node, List<String> keys, Map<String, String> labels) {
    return keys.stream()
        .map(key -> "--label-add " + Text.quoted(key + "=" + labels.get(key)) + " ")
        .collect(Collectors.joining("", "  docker node update ", node.key()));
  }

  private static List<String> otherDifferences(Node old, Node node) {
    List<String> notes = new ArrayList<>();
    // A Down node was drained and demoted in order to leave, so ignore both settings.
    if (!Inventory.isDown(old)) {
      if (availability(old) != availability(node)) {
        String word = availability(old).apiName();
        notes.add("Its availability is " + availability(node).apiName() + " here. As in Docker:");
        notes.add("  docker node update --availability " + word + " " + node.id());
      }
      Role role = old.spec().wantedRole();
      if (role != node.spec().wantedRole()) {
        notes.add("It is a " + node.spec().wantedRole().apiName() + " here. As in Docker:");
        notes.add("  docker node update --role " + role.apiName() + " " + node.id());
      }
    }
    Map<String, String> engine = node.description().engine().labelsOrEmpty();
    if (!engine.entrySet().containsAll(old.description().engine().labelsOrEmpty().entrySet())) {
      notes.add("Its engine lacks labels that it has in Docker: set them in daemon.json.");
    }
    return notes;
  }

  private static Availability availability(Node node) {
    return node.spec().availabilityOrDefault();
  }
}
