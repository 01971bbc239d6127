package dev.waggle.sim.agent;

import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.volume.NodeVolumes;
import dev.waggle.agent.core.volume.VolumeCall;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import dev.waggle.protocol.volume.VolumeOutcome;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Drives an agent's {@link NodeVolumes}. A call may be slow, or lose its answer, and it outlives
 * its process. For a volume whose name begins with an action, that call hangs.
 */
final class SimVolumes {
  private final Simulation world;
  private final SimHost host;
  private final NodeTasks tasks;
  private final NodeVolumes core;
  private int underWay;

  SimVolumes(Simulation world, SimHost host, NodeTasks tasks) {
    this.world = world;
    this.host = host;
    this.tasks = tasks;
    this.core = new NodeVolumes(host.disk().volumes());
  }

  NodeVolumes core() {
    return core;
  }

  NodeDescription completed(NodeDescription plain) {
    if (!world.storage().isInstalled()) {
      return plain;
    }
    return plain
        .withEngine(
            new EngineDescription(
                plain.engine().engineVersion(),
                plain.engine().labels(),
                Optional.of(
                    List.of(new PluginDescription(VolumeOrder.CONTROLLER, SimStorage.PLUGIN)))))
        .withCsiInfo(
            Optional.of(
                List.of(
                    new CsiInfo(
                        Optional.of(SimStorage.PLUGIN),
                        Optional.of(host.name()),
                        Optional.empty(),
                        Optional.empty()))));
  }

  void run(BooleanSupplier hasSession) {
    if (!world.storage().isInstalled()) {
      return;
    }
    host.disk().storeVolumes(core.mountRecords());
    core.markSaved();
    if (!host.engine().answers()) {
      core.onEngineDown();
    } else if (underWay == 0 || !world.has(Bug.ONE_VOLUME_AT_A_TIME)) {
      core.next(tasks.tasks(), hasSession.getAsBoolean(), host.millis()).forEach(this::begin);
    }
    host.later(500, () -> run(hasSession));
  }

  private void begin(VolumeCall call) {
    VolumeOrder order = call.order();
    String name = order.volume().name();
    Dice dice = world.engineDice();
    boolean hangs = name.startsWith(order.action().name());
    boolean works = !hangs && !world.storage().isUsed(host, order);
    long takes =
        hangs
            ? VolumeOrder.CONTROLLER_CALL.toMillis()
            : dice.between(5, dice.chance(0.1) ? 8_000 : 300);
    boolean skipped =
        order.action() == Action.UNMOUNT && !call.mayBeMounted()
            || order.action() == Action.DETACH && world.has(Bug.DETACH_ONLY_REPORTED);
    String boot = host.bootId();
    if (works && !skipped) {
      takes = host.engine().afterEarlierCalls(name, takes);
      world
          .queue()
          .after(
              takes,
              () -> {
                if (host.isPowered() && host.bootId().equals(boot)) {
                  world.storage().perform(host, order);
                }
              });
    }
    VolumeOutcome outcome =
        works && dice.chance(0.9)
            ? VolumeOutcome.done(
                order,
                Optional.of(
                    new VolumeDetails(
                        Optional.empty(), Optional.empty(), Optional.of(name), Optional.empty())),
                Map.of())
            : VolumeOutcome.failed(order, "no answer");
    underWay++;
    // The host's clock may run fast.
    host.later(
        takes + takes / 20 + 2,
        () -> {
          underWay--;
          core.onResult(call, new VolumeCall.Result(outcome, Optional.of(name)), host.millis());
        });
  }
}
