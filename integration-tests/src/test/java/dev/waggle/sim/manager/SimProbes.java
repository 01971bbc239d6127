package dev.waggle.sim.manager;

import dev.waggle.manager.core.agents.dispatch.ProbeRequest;
import dev.waggle.manager.core.agents.dispatch.ProbeResult;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.Optional;
import java.util.function.Consumer;

/** Simulates node probes: every manager probes the node and reports to the leader. */
final class SimProbes {
  private static final long TIME_OUT = 1_000;

  private final Simulation world;
  private final SimHost leader;
  private final Consumer<ProbeResult> onResult;

  SimProbes(Simulation world, SimHost leader, Consumer<ProbeResult> onResult) {
    this.world = world;
    this.leader = leader;
    this.onResult = onResult;
  }

  void send(ProbeRequest request) {
    Optional<SimHost> target = world.hostOf(request.node());
    if (target.isEmpty()) {
      return;
    }
    for (SimHost judge : leader.log().voters()) {
      if (judge == leader) {
        ask(judge, target.get(), request);
      } else if (!request.leaderOnly() && world.network().connects(leader, judge)) {
        world
            .queue()
            .after(
                world.network().delay(),
                () -> judge.process(() -> ask(judge, target.get(), request)));
      }
    }
  }

  private void ask(SimHost judge, SimHost target, ProbeRequest request) {
    boolean answers = world.network().answersProbe(judge, target);
    long takes = (answers ? 2 : TIME_OUT) + world.network().delay();
    ProbeResult found =
        new ProbeResult(request.node(), judge.id(), answers, request.sentAtMillis());
    boolean greeted = answers && judge == leader && target.isStarting();
    ProbeResult said = greeted ? found.withStarting(target.bootId()) : found;
    ProbeResult result =
        answers && judge == leader && target.isLocked() ? said.withLocked(target.bootId()) : said;
    world
        .queue()
        .after(
            takes,
            () -> {
              if (world.network().connects(judge, leader)) {
                leader.process(() -> onResult.accept(result));
              }
            });
  }
}
