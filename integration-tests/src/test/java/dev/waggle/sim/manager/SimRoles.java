package dev.waggle.sim.manager;

import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.membership.cluster.RoleStep;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Simulates {@code RoleManager}: changes the voters step by step to match the state. */
public final class SimRoles {
  private static final long POLL = 300;
  private static final double STEP_LOST = 0.2;

  private final Simulation world;
  private final Dice dice;

  public record Counts(int evictions, int handOvers) {}

  private int handOvers;
  private int evictions;

  public SimRoles(Simulation world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  public Counts counts() {
    return new Counts(evictions, handOvers);
  }

  /** Starts reconciling the voters with the desired roles. */
  public void start() {
    world.leaders().forEach(this::lead);
    world.queue().after(POLL, this::start);
  }

  /** Returns the voters as that manager sees them. */
  public LogMembers members(SimManager leader) {
    LogMembers seen = leader.log().group().seenBy(leader.host());
    return world.has(Bug.EVICTED_WITHOUT_MAJORITY)
        ? new LogMembers(seen.voters(), Set.copyOf(seen.voters()))
        : seen;
  }

  private void lead(SimManager leader) {
    String self = leader.host().dataDirectory().raftId().orElseThrow();
    Optional<RoleStep> next =
        RoleStep.next(leader.state(), members(leader), self).filter(_ -> !dice.chance(STEP_LOST));
    next.ifPresent(step -> carryOut(step, leader));
  }

  private void carryOut(RoleStep step, SimManager leader) {
    world.trace().line(leader.host().name(), "roles: " + step);
    if (step instanceof RoleStep.Evict evict) {
      evictions++;
      leader.log().evict(evict.raftId());
    } else if (step instanceof RoleStep.HandOver) {
      handOvers++;
      leader.log().stepDown(leader.host(), "is to be a worker");
    } else if (step instanceof RoleStep.Demoted demoted) {
      leader.submit(RoleCommands.finishDemotion(demoted.node()), Optional.empty(), _ -> {});
    }
  }

  // --- the operator's side

  /** Repeats {@code node promote} or {@code demote} until it is accepted. */
  public void order(Operator operator, SimHost host, Role role) {
    operator.achieve(
        host + " shall be a " + role.apiName(),
        state -> Operator.node(state, host).spec().wantedRole() == role,
        state ->
            NodeCommands.update(
                host.id().value(),
                Operator.node(state, host).version().index(),
                Operator.node(state, host).spec().withRole(role),
                () -> world.leader().map(this::members).orElse(LogMembers.NONE)));
  }

  /** Returns whether every node has its desired role, and the voters match the state. */
  public boolean isSettled() {
    ClusterState state = world.state();
    Set<String> claims =
        state.nodes().stream()
            .flatMap(node -> node.bookkeeping().raftId().stream())
            .collect(Collectors.toSet());
    Set<String> voters =
        world.voters().stream()
            .flatMap(v -> v.dataDirectory().raftId().stream())
            .collect(Collectors.toSet());
    Set<NodeId> managers =
        world.hosts().stream()
            .filter(host -> host.node().filter(node -> node.state() instanceof Worker).isEmpty())
            .map(SimHost::id)
            .collect(Collectors.toSet());
    return world.leader().isPresent()
        && claims.equals(voters)
        && state.nodes().stream()
            .allMatch(node ->
                node.role() == node.spec().wantedRole()
                    && (node.role() == Role.MANAGER) == managers.contains(node.id()));
  }
}
