package dev.waggle.cli.migrate;

import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Keeps a service with its local volumes. On another machine the engine creates an empty volume of
 * that name, and a database starts without its data and without an error.
 */
final class Volumes {
  private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "ceph");

  private Volumes() {}

  /** Returns the local volumes' names. None for a global service, whose tasks never move. */
  static List<String> local(ServiceSpec spec) {
    return References.container(spec).mountsOrEmpty().stream()
        .filter(mount -> StoppedServices.isScalable(spec) && isLocal(mount))
        .flatMap(mount -> mount.source().filter(name -> !name.isEmpty()).stream())
        .distinct()
        .toList();
  }

  private static boolean isLocal(Mount mount) {
    MountKind kind = MountKind.of(mount);
    return kind.isLocalVolume()
        || (kind == MountKind.OFF_DISK && !REMOTE.contains(mount.driverOption("type")));
  }

  private static boolean takesTasks(String host, Inventory waggle) {
    return waggle.nodesNamed(host).stream()
        .filter(node -> node.status().state() == NodeState.READY)
        .anyMatch(node -> node.spec().availabilityOrDefault() == Availability.ACTIVE);
  }

  /** Explains how a stopped service could start without its data; empty if it is safe. */
  static List<String> risk(ServiceSpec stopped, Inventory waggle) {
    String label = stopped.labelsOrEmpty().getOrDefault(StoppedServices.VOLUMES, "");
    if (label.isEmpty()) {
      return List.of();
    }
    Set<String> hosts = new TreeSet<>(List.of(label.split(",", -1)));
    ServiceSpec started = StoppedServices.start(stopped);
    Set<String> allowed =
        waggle.nodes().stream()
            .filter(node -> Constraints.allow(started, node))
            .map(Node::hostname)
            .collect(Collectors.toCollection(TreeSet::new));
    String update = "  docker service update --detach ";
    String overrideCommand =
        update + "--label-rm " + StoppedServices.VOLUMES + " " + stopped.nameOrEmpty();
    String data = "Its volumes are on " + String.join(", ", hosts);
    List<String> duplicates =
        hosts.stream()
            .map(waggle::allNamed)
            .filter(nodes -> nodes.size() > 1)
            .flatMap(List::stream)
            .map(NodeMatch::describe)
            .toList();
    if (!duplicates.isEmpty()) {
      return List.of(
          data + ", and several nodes have one host name: " + String.join(", ", duplicates) + ".",
          "Remove or rename those that are not the machine with the data.");
    }
    List<String> unavailable =
        hosts.stream()
            .filter(host -> !allowed.contains(host) || !takesTasks(host, waggle))
            .toList();
    if (!unavailable.isEmpty()) {
      return List.of(
          data
              + ". It waits until "
              + String.join(", ", unavailable)
              + " has joined, is active and meets its constraints.",
          "If you have copied the data to other machines:",
          overrideCommand);
    }
    allowed.removeAll(hosts);
    if (allowed.isEmpty()) {
      return List.of();
    }
    List<Node> dataNodes = hosts.stream().map(waggle::allNamed).flatMap(List::stream).toList();
    List<String> pins =
        dataNodes.size() == 1
            ? List.of("node.id==" + dataNodes.getFirst().id())
            : allowed.stream()
                .map(waggle::allNamed)
                .flatMap(List::stream)
                .map(node -> "node.id!=" + node.id())
                .toList();
    return List.of(
        data + ", but it could start with empty ones on " + String.join(", ", allowed) + ".",
        "Pin it to "
            + dataNodes.stream().map(NodeMatch::describe).collect(Collectors.joining(", "))
            + ", here and in its stack file:",
        update
            + pins.stream()
                .map(pin -> "--constraint-add " + Text.quoted(pin) + " ")
                .collect(Collectors.joining())
            + stopped.nameOrEmpty(),
        "Or, if it may start there:",
        overrideCommand);
  }
}
