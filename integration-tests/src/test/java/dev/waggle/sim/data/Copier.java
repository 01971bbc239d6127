package dev.waggle.sim.data;

import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import dev.waggle.sim.agent.SimLocalVolumes;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The agents' part in a move and in the removal of a copy, on the simulated disks. */
record Copier(Simulation world, Fleet fleet) implements DataTransport, DataCleaner {
  @Override
  public Estimate measure(Node from, Node to, List<LocalData> items, Progress progress) {
    SimLocalVolumes source = host(from).volumes();
    SimLocalVolumes target = host(to).volumes();
    List<String> names = items.stream().map(LocalData::source).toList();
    for (String name : names) {
      refuseIf(source.has(name) && source.isOldCopy(name), name + " is an old copy");
      refuseIf(!source.has(name) && target.hasData(name), "the source has no " + name);
    }
    return new Estimate(
        1,
        names.stream().filter(target::hasData).toList(),
        names.stream().filter(name -> !source.has(name)).toList());
  }

  @Override
  public StagedCopy copy(Node from, Node to, List<LocalData> items, Progress progress) {
    requireUnused(from, items);
    Map<String, Long> staged = new TreeMap<>();
    items.forEach(data -> staged.put(data.source(), host(from).volumes().newestRow(data.source())));
    for (long seconds = world.workDice().between(0, 8); seconds > 0; seconds--) {
      world.pass(1_000);
      progress.report(Phase.COPY, 1);
    }
    requireUnused(from, items);
    return new StagedCopy() {
      @Override
      public List<String> install(Progress installing) {
        requireUnused(to, items);
        staged.forEach(host(to).volumes()::install);
        host(to).volumes().renewNote(host(to).wallClock());
        return List.of();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void markOld(Node from, Node to, List<LocalData> items) {
    if (!world.has(Bug.OLD_COPY_NOT_MARKED)) {
      SimHost source = world.hostOf(from.id()).orElseThrow();
      items.forEach(data -> source.volumes().markOld(data.source()));
    }
  }

  @Override
  public void check(Node node, LocalData data) {
    requireUnused(node, List.of(data));
  }

  @Override
  public void remove(Node node, LocalData data, Runnable lastCheck) {
    check(node, data);
    lastCheck.run();
    host(node).volumes().remove(data.source());
  }

  @Override
  public void unmark(Node node, LocalData data) {
    throw new UnsupportedOperationException("no operator goes back to an old copy");
  }

  private void requireUnused(Node node, List<LocalData> items) {
    SimHost host = host(node);
    for (TaskId task : host.containers().running()) {
      refuseIf(
          host.volumes().written(task).stream()
              .anyMatch(mount -> items.stream().anyMatch(it -> it.source().equals(mount.source()))),
          "a container uses it on " + host);
    }
  }

  private SimHost host(Node node) {
    Optional<SimHost> host = fleet.reach(node);
    refuseIf(host.isEmpty(), node.displayName() + " does not answer");
    return host.orElseThrow();
  }

  private static void refuseIf(boolean condition, String reason) {
    if (condition) {
      throw new RejectedException(Rejection.conflict(reason));
    }
  }
}
