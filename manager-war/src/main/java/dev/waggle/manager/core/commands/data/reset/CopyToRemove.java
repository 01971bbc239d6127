package dev.waggle.manager.core.commands.data.reset;

import static dev.waggle.manager.core.commands.data.reset.KnownData.refusal;

import dev.waggle.manager.core.deciders.data.CopyAges;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.Locator;
import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.api.VolumeRemoval;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Decides which copy of a volume or path a removal means, and whether it may go. */
final class CopyToRemove {
  private final ClusterState state;
  private final VolumePins pins;
  private final LocalData data;
  private final CopyAges ages;
  private final Node node;

  /**
   * @param wanted empty if only one node has the data
   * @throws RejectedException unless the copy exists and is unused
   */
  CopyToRemove(
      ClusterState state,
      Inventory inventory,
      LocalData data,
      Optional<Node> wanted,
      boolean oldOnly) {
    this.state = state;
    this.data = data;
    pins = VolumePins.of(state);
    ages = new CopyAges(inventory, data, pins.holder(data));
    KnownData.requireAtRest(state, data);
    node = wanted.orElseGet(() -> onlyCopy(oldOnly));
    requirePresent();
    if (oldOnly && !isSpare()) {
      throw refusal(whyNotSpare() + ", so nothing was removed: see \"waggle volume ls\"");
    }
    List<String> users = users();
    if (!users.isEmpty()) {
      throw refusal(
          "%s on %s is in use by %s: remove the stack or the mount, and wait until the tasks have stopped"
              .formatted(data.kindAndName(), node.displayName(), Words.names(users)));
    }
  }

  Node node() {
    return node;
  }

  VolumeRemoval describe() {
    return new VolumeRemoval(
        data.source(), node.displayName(), node.id().value(), data.path(), isSpare());
  }

  private Node onlyCopy(boolean oldOnly) {
    List<Node> copies = new ArrayList<>();
    // A silent node with the pin counts, or another node's copy would go in its place.
    ages.holder().filter(own -> ages.content(own) != Content.MISSING).ifPresent(copies::add);
    for (Node other : state.nodes()) {
      if (ages.isOn(other) && copies.stream().noneMatch(one -> ages.isSameCopy(one, other))) {
        copies.add(other);
      }
    }
    if (oldOnly && copies.stream().anyMatch(ages::isOld)) {
      copies.removeIf(one -> !ages.isOld(one));
    }
    if (copies.isEmpty()) {
      throw refusal(
          "no node that answers has " + data.kindAndName() + ": see \"waggle volume ls\"");
    }
    if (copies.size() > 1) {
      throw refusal(
          "%s each have %s: name one with --node"
              .formatted(
                  Locator.names(state, copies.stream().map(Node::id).toList()),
                  data.kindAndName()));
    }
    return copies.getFirst();
  }

  private void requirePresent() {
    DataReport report = ages.inventory().reports().get(node.id());
    if (report == null) {
      throw refusal(
          ages.inventory().whySilent(node)
              + ": try again when it is back"
              + (NodePins.has(node, data.key())
                  ? ". If it is lost, give the data up with \""
                      + DataCommands.reset(data.source())
                      + '"'
                  : ""));
    }
    if (!ages.isOn(node)) {
      throw refusal(
          node.displayName() + " has no " + data.kindAndName() + ": see \"waggle volume ls\"");
    }
    if (report.remoteVolumes().contains(data.source())) {
      throw refusal(
          data.kindAndName() + " is not on a node's own disk: delete it where it is stored");
    }
  }

  private boolean isSpare() {
    return ages.isSpare(node) && pinnedWithin().isEmpty();
  }

  /** A part of an old directory may have been moved back, or pinned anew. */
  private Optional<LocalData> pinnedWithin() {
    return Labels.pins(node.spec()).stream()
        .map(key -> NodePins.data(node, key))
        .filter(pinned -> LocalData.overlap(pinned.location(), data.location()))
        .findFirst();
  }

  private String whyNotSpare() {
    String copy = data.kindAndName() + " on " + node.displayName();
    if (!ages.isOld(node)) {
      return copy + " is no old copy";
    }
    if (NodePins.isGivenUp(node, data.key()) || data.isSetAside()) {
      return copy + " was given up or set aside, and may have data that no other copy has";
    }
    return pinnedWithin()
        .map(pinned -> pinned.kindAndName() + " is pinned to " + node.displayName())
        .orElse(copy + " is an old copy, but no node confirms that it has the current one");
  }

  /** The services that have a task on this copy, or whose next task may get it. */
  private List<String> users() {
    Set<String> names = new TreeSet<>();
    for (Node sharer : state.nodes()) {
      for (Task task :
          ages.isSameCopy(node, sharer) ? state.tasksOn(sharer.id()) : List.<Task>of()) {
        if (Orphaning.mayHaveContainer(state, task, state.clusterMillis())
            && new TaskData(state, task).mounted().stream().anyMatch(this::reaches)) {
          state.specOf(task).ifPresent(spec -> names.add(spec.serviceName()));
        }
      }
    }
    for (Service service : state.services()) {
      if (DataClaims.mounted(service.spec()).stream()
              .anyMatch(own -> reaches(own) && getsThisCopy(own))
          || (awaitsAnonymous(service) && getsThisCopy(data))) {
        names.add(service.name());
      }
    }
    return List.copyOf(names);
  }

  /** Monitors and backup tools read directories far above the data, and do not count. */
  private boolean reaches(LocalData mounted) {
    return mounted.key().equals(data.key())
        || LocalData.isWithin(mounted.location(), data.location())
        || (mounted.writable() && LocalData.isWithin(data.location(), mounted.location()));
  }

  /** No task starts on an old copy. Without a pin, it may start on any other. */
  private boolean getsThisCopy(LocalData mounted) {
    return pins.holder(mounted)
        .map(holder -> ages.isSameCopy(node, holder))
        .orElse(!ages.isOld(node) || data.isSetAside());
  }

  /** Only a running task shows which anonymous volumes its slot still needs. */
  private boolean awaitsAnonymous(Service service) {
    return AnonymousVolumes.serviceOf(data.key()).equals(Optional.of(service.name()))
        && state.tasksOf(service.id()).stream()
            .noneMatch(task ->
                task.state() == TaskState.RUNNING
                    && AnonymousVolumes.isOfSlot(data.key(), service.name(), task.slot()));
  }
}
