package dev.waggle.sim.manager;

import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.RestoredPins;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.sim.agent.SimLocalVolumes;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Simulates a leader's search for volumes. The state may change before the answers arrive. */
final class SimSearches {
  private static final long SOON = 50;
  private static final long WAITING_EVERY = 3_000;
  private static final long LOST_EVERY = 5_000;
  private static final long UNUSED_EVERY = 30_000;
  private static final long STALE_BY = 8_000;

  private final Simulation world;
  private final SimManager manager;
  private final SimHost host;
  private boolean isDue;

  /** The searches that are under way. */
  private final Set<List<?>> open = new HashSet<>();

  SimSearches(Simulation world, SimManager manager) {
    this.world = world;
    this.manager = manager;
    this.host = manager.host();
  }

  void start() {
    repeat(WAITING_EVERY, DataSearch::ofWaiting);
    repeat(LOST_EVERY, DataSearch::ofLostNodes);
    repeat(WAITING_EVERY, RestoredPins::search);
    repeat(UNUSED_EVERY, DataSearch::ofUnusedPins);
  }

  void stateChanged() {
    if (!isDue && manager.isLeading() && manager.state().hasUnassignedTasks()) {
      isDue = true;
      host.later(
          SOON,
          () -> {
            isDue = false;
            search(DataSearch::ofWaiting);
          });
    }
  }

  private void repeat(long period, Function<ClusterState, Optional<DataSearch>> kind) {
    host.later(
        period,
        () -> {
          if (host.manager().equals(Optional.of(manager))) {
            search(kind);
            repeat(period, kind);
          }
        });
  }

  private void search(Function<ClusterState, Optional<DataSearch>> kind) {
    if (manager.isLeading()) {
      kind.apply(manager.state()).filter(search -> open.add(keyOf(search))).ifPresent(this::askAll);
    }
  }

  private static List<?> keyOf(DataSearch search) {
    return search.tasks().isEmpty() ? List.of(search.query()) : search.tasks();
  }

  private void askAll(DataSearch search) {
    Map<NodeId, DataReport> reports = new TreeMap<>();
    Map<NodeId, String> silent = new TreeMap<>();
    for (Node node : search.nodes()) {
      ask(
          node,
          search.query(),
          answer -> {
            if (answer.isPresent() || world.has(Bug.SILENCE_TAKEN_FOR_NO_DATA)) {
              reports.put(
                  node.id(),
                  answer.orElseGet(() ->
                      new SimLocalVolumes(node.id()).report(search.query(), List.of(), Set.of())));
            } else {
              silent.put(node.id(), "does not answer");
            }
            if (reports.size() + silent.size() == search.nodes().size()) {
              Dice dice = world.networkDice();
              host.later(
                  dice.chance(0.3) ? dice.between(0, STALE_BY) : 0,
                  () -> conclude(search, new Inventory(reports, silent)));
            }
          });
    }
  }

  private void ask(Node node, DataQuery query, Consumer<Optional<DataReport>> answer) {
    SimHost asked = world.hostOf(node.id()).orElse(null);
    if (asked == null || node.status().state() == NodeState.DOWN) {
      answer.accept(Optional.empty());
      return;
    }
    world
        .network()
        .request(
            host,
            asked,
            reply -> {
              Optional<DataReport> report = asked.engine().report(query);
              reply.accept(() -> answer.accept(report));
            },
            () -> answer.accept(Optional.empty()));
  }

  private void conclude(DataSearch search, Inventory inventory) {
    open.remove(keyOf(search));
    if (manager.isLeading()) {
      world
          .trace()
          .line(
              host.name(),
              "has asked for "
                  + search.query().volumes()
                  + ", silent: "
                  + inventory.silent().size());
      search
          .resultCommand(manager.state(), inventory, Successors::refusalOn)
          .ifPresent(command -> manager.submit(command, Optional.empty(), _ -> {}));
    }
  }
}
