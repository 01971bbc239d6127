package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.backup.BackupCommands;
import dev.waggle.manager.core.membership.backup.CallList;
import dev.waggle.manager.core.membership.backup.LeaderAfterRestore;
import dev.waggle.manager.core.membership.backup.OldSwarmSigns;
import dev.waggle.manager.core.membership.backup.RejoinRule;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RestoredManager;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** A machine's part in restores: the files and calls around the real {@link RejoinRule}. */
public final class SimRejoin {
  private static final long POLL = 5_000;

  private final Simulation world;
  private final SimHost host;
  private final SimCalls calls;
  private RefusedRestores refused;
  private Optional<RestoredManager> called = Optional.empty();
  private Optional<Heard> lastLeader = Optional.empty();

  private record Heard(long epoch, Instant at, String bootId) {}

  public SimRejoin(Simulation world, SimHost host) {
    this.world = world;
    this.host = host;
    this.calls = new SimCalls(world, host);
    this.refused = RefusedRestores.none(host.id());
  }

  public RefusedRestores refused() {
    return refused;
  }

  public Optional<RestoredManager> called() {
    return called.filter(call -> call.isPending(host.id(), host.disk().fence()));
  }

  public void heardLeader(long epoch) {
    lastLeader = Optional.of(new Heard(epoch, host.wallClock(), host.bootId()));
  }

  /** Polls until the process ends. */
  public void poll() {
    called()
        .filter(_ -> host.listens())
        .ifPresent(call -> sight(call, own -> apply(rule().check(call, own, host.wallClock()))));
    host.manager()
        .filter(manager -> manager.isLeading() && host.listens())
        .ifPresent(this::callAll);
    host.later(POLL, this::poll);
  }

  /** Calls the absent nodes. Never detects old managers, so only the nodes' checks apply. */
  private void callAll(SimManager leader) {
    for (Node absent : CallList.nodesToCall(leader.state(), host.wallClock())) {
      Optional<Instant> at = Restorations.of(leader.state()).orElseThrow().restoredAt();
      if (at.isEmpty()) {
        leader.submit(BackupCommands.recordRestore(), Optional.empty(), _ -> {});
        return;
      }
      long age = Duration.between(at.get(), host.wallClock()).toSeconds();
      Followed.Call call = new Followed.Call(host.address().addr(), OptionalLong.of(age), at);
      long epoch = leader.log().epochCount();
      ManagerAddress self = host.address();
      calls.to(
          absent.bookkeeping().clusterAddr().orElseThrow(),
          (node, _) -> node.rejoin().follow(self, epoch, call),
          _ -> {});
    }
  }

  /** The call names no node, so it may reach the one that has an absent node's address now. */
  private void follow(ManagerAddress manager, long epoch, Followed.Call call) {
    if (!host.listens()) {
      return;
    }
    RestoredManager restored =
        new RestoredManager(RestoredManager.FORMAT, host.id(), epoch, manager, false);
    LeaderAfterRestore outlived =
        lastLeader
            .filter(last -> last.epoch() == rule().agentEpoch())
            .map(last ->
                LeaderAfterRestore.of(
                    call, last.at(), !last.bootId().equals(host.bootId()), host.wallClock()))
            .orElse(LeaderAfterRestore.NO);
    rule()
        .precheck(restored, outlived, host.wallClock())
        .ifPresentOrElse(
            this::apply,
            () ->
                sight(
                    restored,
                    own -> apply(rule().decide(restored, outlived, own, host.wallClock()))));
  }

  private void sight(RestoredManager restored, Consumer<OldSwarmSigns> then) {
    LongPredicate counts = rule().ownEpochsBelow(restored.epoch());
    List<ManagerAddress> managers = host.knownManagers();
    List<OldSwarmSigns> all = new ArrayList<>();
    calls.epochStatuses(
        managers,
        true,
        statuses -> {
          statuses.forEach(
              (by, status) -> all.add(OldSwarmSigns.ofAnswer(by.addr(), status, counts)));
          calls.locked(
              managers,
              locked -> {
                locked.forEach(
                    (by, epoch) -> all.add(OldSwarmSigns.ofLocked(by.addr(), epoch, counts)));
                then.accept(OldSwarmSigns.ofAll(all));
              });
        });
  }

  private RejoinRule rule() {
    return new RejoinRule(host.disk().fence().map(Fence::epoch).orElse(0L), called(), refused);
  }

  private void apply(RejoinRule.Decision decision) {
    called = decision.acceptedCall().or(() -> called.filter(_ -> !decision.forgetCall()));
    decision
        .acceptedCall()
        .ifPresent(call -> world.trace().line(host.name(), "accepts " + call.epoch()));
    if (decision.refused().isPresent()) {
      refused = decision.refused().get();
      world.trace().line(host.name(), "refuses " + refused.refusals());
      world.lifecycle().followsNoRefusedSwarm(host);
    }
  }
}
