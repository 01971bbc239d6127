package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.ReportLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Decides from the nodes' reports which node has a group of volumes and host paths. */
public final class Locator {
  private final ClusterState state;
  private final VolumePins pins;
  private final NodeFit fit;
  private final DataGroup group;
  private final Set<NodeId> allowed;
  private final List<DataCopies> sightings;

  private Locator(
      ClusterState state, VolumePins pins, Inventory inventory, NodeFit fit, DataGroup group) {
    this.fit = fit;
    this.state = state;
    this.pins = pins;
    this.group = group;
    allowed =
        state.nodes().stream().filter(group.allowed()).map(Node::id).collect(Collectors.toSet());
    sightings =
        pins.withoutNode(group.data()).stream()
            .map(data -> DataCopies.of(state, inventory, data, node -> allowed.contains(node.id())))
            .toList();
  }

  /** Returns a locator that caches its results, because many tasks share a group. */
  public static Function<DataGroup, Location> caching(
      ClusterState state, VolumePins pins, Inventory inventory, NodeFit fit) {
    Map<List<?>, Location> cache = new HashMap<>();
    return group -> {
      Set<String> keys =
          pins.withoutNode(group.data()).stream().map(LocalData::key).collect(Collectors.toSet());
      return keys.isEmpty()
          ? new Location.Nowhere()
          : cache.computeIfAbsent(
              List.of(keys, group.services().stream().map(Service::id).toList()),
              _ -> new Locator(state, pins, inventory, fit, group).locate());
    };
  }

  private Location locate() {
    return constraintConflict()
        .or(this::onlyOldCopies)
        .or(this::multipleCopies)
        .or(this::missingAnswers)
        .orElseGet(this::chooseNode);
  }

  private Optional<Location> constraintConflict() {
    if (!DataGroup.areKeptApart(state, group.services().stream().map(Service::spec).toList())) {
      return Optional.empty();
    }
    return Optional.of(
        new Location.Undecided(
            "%s share %s, and no node meets the placement constraints of all. Change them"
                .formatted(
                    Words.names(group.services().stream().map(Service::name).toList()),
                    sightings.getFirst().data().kindAndName()),
            false));
  }

  /** Returns the nodes with a copy. Constraints narrow the list, unless they exclude all. */
  private List<NodeId> candidates(DataCopies seen) {
    boolean narrows = isWithinPlacement(seen);
    return seen.filled().keySet().stream()
        .filter(node -> !narrows || allowed.contains(node))
        .toList();
  }

  private boolean isWithinPlacement(DataCopies seen) {
    return !Collections.disjoint(allowed, seen.filled().keySet());
  }

  /** An old copy beside another one is a case of {@link #multipleCopies}. */
  private Optional<Location> onlyOldCopies() {
    List<DataCopies> old =
        sightings.stream()
            .filter(seen ->
                !seen.filled().isEmpty()
                    && candidates(seen).stream().allMatch(node -> oldCopy(node, seen).isPresent()))
            .toList();
    if (old.isEmpty()) {
      return Optional.empty();
    }
    List<NodeId> nodes = candidates(old.getFirst());
    String copy = oldCopy(nodes.getFirst(), old.getFirst()).orElseThrow();
    return Optional.of(
        undecided(
            "a move has left an old copy of %s on %s. To start empty: \"%s\". To use it, without what was written since the move, pin it"
                .formatted(
                    copy,
                    names(state, nodes),
                    DataCommands.remove(copy, names(state, nodes.subList(0, 1)))),
            old,
            false));
  }

  private Optional<String> oldCopy(NodeId node, DataCopies seen) {
    return NodePins.oldCopies(state.nodes().get(node).orElseThrow()).stream()
        .filter(old -> LocalData.overlap(old.location(), seen.data().location()))
        .map(LocalData::source)
        .findFirst();
  }

  private Optional<Location> multipleCopies() {
    List<DataCopies> duplicated =
        sightings.stream().filter(seen -> seen.copiesOn(candidates(seen)) > 1).toList();
    return duplicated.stream()
        .findFirst()
        .map(first ->
            undecided(
                names(state, candidates(first))
                    + " each have "
                    + first.data().kindAndName()
                    + ". Name the node whose copy counts",
                duplicated,
                false));
  }

  private Optional<Location> missingAnswers() {
    List<DataCopies> unanswered =
        sightings.stream().filter(seen -> !silentNodes(seen).isEmpty()).toList();
    return unanswered.stream()
        .findFirst()
        .map(first ->
            undecided(
                "%s may be on a node that cannot tell (%s)%s. It goes on when that node answers, or when you name the node for the data, which for new data may be any"
                    .formatted(
                        first.data().kindAndName(),
                        Words.names(silentNodes(first)),
                        first.filled().isEmpty()
                            ? ""
                            : "; a copy is on " + names(state, first.filled().keySet())),
                unanswered,
                true));
  }

  private List<String> silentNodes(DataCopies seen) {
    return seen.silent().entrySet().stream()
        .filter(node -> allowed.contains(node.getKey()) || !isWithinPlacement(seen))
        .map(Map.Entry::getValue)
        .sorted()
        .toList();
  }

  private Location chooseNode() {
    Optional<LocalData> pinnedData =
        group.data().stream().filter(data -> pins.holder(data).isPresent()).findFirst();
    List<Node> nodes =
        new ArrayList<>(
            pinnedData
                .flatMap(pins::holder)
                .map(List::of)
                .orElseGet(() -> DataSearch.nodesOf(state)));
    List<DataCopies> existing =
        sightings.stream().filter(seen -> !seen.filled().isEmpty()).toList();
    for (DataCopies seen : existing) {
      List<NodeId> candidates = candidates(seen);
      String where = seen.data().kindAndName() + " is on " + names(state, candidates);
      String other =
          VolumePins.describe(nodes.getFirst(), pinnedData.orElse(existing.getFirst().data()));
      nodes.removeIf(node -> !candidates.contains(node.id()));
      if (nodes.isEmpty()) {
        return undecided(
            where
                + ", but "
                + other
                + ", and they are mounted together. Bring them together with \"waggle volume move\", after you have pinned each where it is",
            List.of(seen),
            false);
      }
      // If no node meets the constraints, the node with the data may yet get the required label.
      if (!isWithinPlacement(seen) && !allowed.isEmpty()) {
        return undecided(
            where
                + ", which the placement constraints exclude. Change them, or use \"waggle volume move\", after you have pinned the data where it is",
            List.of(seen),
            false);
      }
    }
    if (existing.isEmpty() && pinnedData.isEmpty()) {
      // The operator may have prepared an empty directory or volume with an owner or options.
      nodes.removeIf(
          node -> !allowed.contains(node.id()) || NodeConditions.losesTasks(state, node.id()));
      if (nodes.stream().map(this::dataOn).distinct().count() <= 1) {
        return new Location.Nowhere();
      }
      int most = nodes.stream().mapToInt(node -> dataOn(node).size()).max().orElseThrow();
      nodes.removeIf(node -> dataOn(node).size() < most);
    }
    Node best = nodes.getFirst();
    if (nodes.size() > 1) {
      // These nodes see the same data, so only the tasks' needs decide.
      Function<Node, List<String>> refusals =
          node ->
              group.services().stream()
                  .flatMap(one -> fit.refusal(state, one, node).stream())
                  .toList();
      best =
          Collections.min(
              nodes,
              Comparator.<Node>comparingInt(node -> refusals.apply(node).size())
                  .thenComparing(node -> !allowed.contains(node.id()))
                  .thenComparingInt(node -> -dataOn(node).size()));
      List<String> refused = refusals.apply(best);
      if (!refused.isEmpty()
          && (refused.size() == group.services().size() || !allowed.contains(best.id()))) {
        return new Location.Undecided(
            ReportLimits.text(
                "no suitable node has %s (%s: %s)"
                    .formatted(
                        dataOn(best).getFirst().kindAndName(),
                        best.displayName(),
                        refused.getFirst())),
            true);
      }
    }
    return dataOn(best).isEmpty()
        ? new Location.Nowhere()
        : pins.refusal(dataOn(best), best)
            .<Location>map(full -> new Location.Undecided(full, false))
            .orElse(
                new Location.Found(
                    best, dataOn(best), existing.stream().map(DataCopies::data).toList()));
  }

  private List<LocalData> dataOn(Node node) {
    return sightings.stream().filter(seen -> seen.isOn(node.id())).map(DataCopies::data).toList();
  }

  private static Location undecided(String why, List<DataCopies> affected, boolean isTransient) {
    return new Location.Undecided(
        ReportLimits.text(
            why
                + ": \""
                + NodePins.command(affected.stream().map(DataCopies::data).toList())
                + "\""),
        isTransient);
  }

  public static String names(ClusterState state, Collection<NodeId> nodes) {
    return Words.names(
        nodes.stream()
            .flatMap(id -> state.nodes().get(id).stream())
            .map(Node::displayName)
            .sorted()
            .toList());
  }
}
