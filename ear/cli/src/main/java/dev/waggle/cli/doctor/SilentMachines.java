package dev.waggle.cli.doctor;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.waggle.cli.doctor.Finding.Unanswered;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Merges the per-port findings about a node that seems to be powered off into one finding. */
final class SilentMachines {
  private SilentMachines() {}

  static List<Finding> merged(List<Finding> findings, KnownSwarm swarm) {
    List<Finding> merged = new ArrayList<>();
    findings.stream()
        .collect(groupingBy(Finding::subject, LinkedHashMap::new, toList()))
        .values()
        .forEach(ofOneNode ->
            offlineFinding(ofOneNode, swarm)
                .ifPresentOrElse(merged::add, () -> merged.addAll(ofOneNode)));
    return merged;
  }

  /** Timeouts alone do not show that a machine is off: a firewall may drop everything. */
  private static Optional<Finding> offlineFinding(List<Finding> ofOneNode, KnownSwarm swarm) {
    List<Unanswered> ports = ofOneNode.stream().flatMap(one -> one.unanswered().stream()).toList();
    List<NodeRow> matches =
        swarm.table().nodes().stream()
            .filter(row -> row.hostname().equals(ofOneNode.getFirst().subject()))
            .toList();
    if (ports.size() < ofOneNode.size() || matches.size() != 1) {
      return Optional.empty();
    }
    NodeRow node = matches.getFirst();
    if (node.reachable() && ports.stream().noneMatch(Unanswered::noRoute)) {
      return Optional.empty();
    }
    String name = ShellWord.argument(node.hostname());
    boolean manager = swarm.managers().stream().anyMatch(one -> one.nodeId().equals(node.id()));
    return Optional.of(
        Finding.fail(
            node.hostname(),
            "nothing answers at %s (%s): start the machine. If it runs, check its network and firewall"
                .formatted(
                    node.address(), ports.stream().map(Unanswered::port).collect(joining(", "))),
            (manager ? "docker node demote " + name + "; " : "")
                + "docker node rm "
                + name
                + "   # on a manager, only if it will never come back"));
  }
}
