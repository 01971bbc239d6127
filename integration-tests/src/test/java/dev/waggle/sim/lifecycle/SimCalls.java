package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Forcing;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Recovering;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.SimNetwork;
import dev.waggle.sim.world.Simulation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/** A node's calls to the cluster ports of others. An empty answer is a timeout or a refusal. */
record SimCalls(Simulation world, SimHost host) {
  private static final long SHORT = 1_500;

  /** The handler that runs on the called machine. */
  interface AtHost<A> {
    void serve(SimHost called, Consumer<Optional<A>> reply);
  }

  /** The handler that runs on the leader. */
  interface AtLeader<A> {
    void serve(SimAdmission leader, Consumer<Optional<A>> reply);
  }

  <A> void to(String address, AtHost<A> call, Consumer<Optional<A>> then) {
    Runnable none = () -> then.accept(Optional.empty());
    world
        .hostAt(address)
        .ifPresentOrElse(
            other ->
                world
                    .network()
                    .request(
                        host,
                        other,
                        back -> call.serve(other, answer -> back.accept(() -> then.accept(answer))),
                        none),
            () -> host.later(SHORT, none));
  }

  /** Calls the leader through each manager until one succeeds. A leader calls itself. */
  <A> void toLeader(List<String> managers, AtLeader<A> call, Consumer<Optional<A>> then) {
    boolean leads = host.manager().filter(SimManager::isLeading).isPresent();
    inTurn(leads ? List.of(host.listeners().advertise()) : managers, call, then);
  }

  private <A> void inTurn(List<String> managers, AtLeader<A> call, Consumer<Optional<A>> then) {
    if (managers.isEmpty()) {
      then.accept(Optional.empty());
      return;
    }
    this.<A>to(
        managers.getFirst(),
        (called, reply) -> forward(called, call, reply),
        answer -> {
          if (answer.isPresent()) {
            then.accept(answer);
          } else {
            inTurn(managers.subList(1, managers.size()), call, then);
          }
        });
  }

  private <A> void forward(SimHost called, AtLeader<A> call, Consumer<Optional<A>> reply) {
    called
        .log()
        .leaderOf(called)
        .filter(leader -> called.listens() && leader.log().group().hasMajority(leader))
        .filter(leader -> !(leader.node().orElseThrow().state() instanceof Forcing))
        .flatMap(SimHost::manager)
        .filter(leader -> leader.state().cluster().isPresent())
        .ifPresentOrElse(
            leader -> call.serve(new SimAdmission(world, leader, host), reply),
            () -> reply.accept(Optional.empty()));
  }

  void epochStatuses(
      List<ManagerAddress> managers,
      boolean longTimeout,
      Consumer<Map<ManagerAddress, EpochStatus>> then) {
    toAll(managers, longTimeout ? SimNetwork.TIME_OUT : SHORT, this::epochStatus, then);
  }

  void locked(List<ManagerAddress> managers, Consumer<Map<ManagerAddress, Optional<Epoch>>> then) {
    toAll(
        managers,
        SHORT,
        other ->
            other
                .dataDirectory()
                .identity()
                .filter(_ -> other.isLocked())
                .map(its -> Optional.of(its.epoch()).filter(_ -> its.stage() != Stage.FORCING)),
        then);
  }

  private Optional<EpochStatus> epochStatus(SimHost other) {
    SimNode node = other.node().orElseThrow();
    Optional<ClusterState> state = node.facts().appliedState();
    return other
        .dataDirectory()
        .identity()
        .filter(its -> other.listens() && its.role() == Role.MANAGER)
        .map(its ->
            new EpochStatus(
                its.epoch().count(),
                its.epoch().nonce(),
                Optional.of(node.facts().hasLeader()),
                state.map(ClusterState::appliedTerm).orElse(0L),
                state.map(ClusterState::appliedIndex).orElse(0L),
                its.foreignEpochs(),
                state.filter(known -> known.wasRemoved(host.id())).isPresent(),
                Optional.of(new EpochStatus.LogFault(true, Optional.empty()))
                    .filter(_ -> node.state() instanceof Recovering)));
  }

  private <A> void toAll(
      List<ManagerAddress> managers,
      long timeout,
      Function<SimHost, Optional<A>> question,
      Consumer<Map<ManagerAddress, A>> then) {
    Map<ManagerAddress, A> answers = new LinkedHashMap<>();
    Set<ManagerAddress> missing = new HashSet<>(managers);
    AtomicBoolean over = new AtomicBoolean();
    Runnable end =
        () -> {
          if (!over.getAndSet(true)) {
            then.accept(new LinkedHashMap<>(answers));
          }
        };
    host.later(managers.isEmpty() ? 0 : timeout, end);
    for (ManagerAddress manager : managers) {
      this.<A>to(
          manager.addr(),
          (called, reply) -> reply.accept(question.apply(called)),
          answer -> {
            answer.ifPresent(got -> answers.put(manager, got));
            if (missing.remove(manager) && missing.isEmpty()) {
              end.run();
            }
          });
    }
  }
}
