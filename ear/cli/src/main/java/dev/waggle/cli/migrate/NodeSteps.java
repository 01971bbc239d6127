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
 * Plans the import of node labels, matching nodes by {@link NodeMatch}. Role and availability are
 * only reported: operators drain and demote Docker's nodes in order to migrate them, and a later
 * import must not copy that state.
 */
final class NodeSteps {
  private NodeSteps() {}

  static List<Step> of(Inventory docker, Inventory waggle) {
    return docker.nodes().stream()
        .map(Node::hostname)
        .distinct()
        .map(name -> step(name, docker, waggle))
        .toList();
  }

  private static Step step(String name, Inventory docker, Inventory waggle) {
    if (docker.nodesNamed(name).size() > 1) {
      return Step.of(Kind.NODE, name, Action.DIFFERS, "")
          .withNotes(List.of("Several nodes have this host name: copy their labels yourself."));
    }
    Node old = docker.nodesNamed(name).getFirst();
    NodeMatch machine = NodeMatch.of(old, docker, waggle);
    if (machine.sameName().size() > 1) {
      return Step.ofDiff(Kind.NODE, name, List.of(machine.whyUnmatched()));
    }
    if (machine.sameName().isEmpty()) {
      String oldState = old.spec().wantedRole().apiName() + ", " + availability(old).apiName();
      return Step.of(Kind.NODE, name, Action.LATER, "has not joined; in Docker: " + oldState);
    }
    Node node = machine.sameName().getFirst();
    Map<String, String> labels = new TreeMap<>(node.spec().labelsOrEmpty());
    List<String> added = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    new TreeMap<>(old.spec().labelsOrEmpty())
        .forEach((key, value) -> {
          String current = labels.putIfAbsent(key, value);
          if (current == null) {
            added.add(key);
          } else if (!current.equals(value)) {
            notes.add("The label " + key + " is " + current + " here, " + value + " in Docker.");
          }
        });
    notes.addAll(otherDifferences(old, node));
    if (machine.match().isEmpty() && !(added.isEmpty() && notes.isEmpty())) {
      return Step.ofDiff(Kind.NODE, name, List.of(machine.whyUnmatched()))
          .withNotes(added.isEmpty() ? List.of() : List.of(labelCommand(node, added, labels)))
          .withNotes(notes);
    }
    if (added.isEmpty()) {
      return Step.ofDiff(Kind.NODE, name, notes);
    }
    String path = "/nodes/" + node.key() + "/update?version=" + node.version().index();
    return Step.of(
            Kind.NODE,
            name,
            Action.UPDATE,
            "add labels " + String.join(", ", added) + " to " + NodeMatch.describe(node))
        .withNotes(notes)
        .withWrites(Write.post(path, node.spec().withLabels(labels)));
  }

  private static String labelCommand(Node node, List<String> keys, Map<String, String> labels) {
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
