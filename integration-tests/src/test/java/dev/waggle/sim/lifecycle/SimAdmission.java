package dev.waggle.sim.lifecycle;

import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.membership.lifecycle.JoinAnswer;
import dev.waggle.manager.core.membership.lifecycle.ManagerList;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Issued;
import dev.waggle.manager.core.membership.lifecycle.Validity;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import dev.waggle.sim.manager.SimLog;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.SimSwarm;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The leader's side of one call, as {@code LeaderAdmission} serves it. The commands are the real
 * ones; a certificate is only its two dates.
 */
public record SimAdmission(Simulation world, SimManager leader, SimHost caller) {
  /** Exceeds the largest difference between two simulated clocks. */
  private static final Duration BACK_DATED = Duration.ofDays(3);

  public static NodeCredentials sign(Simulation world, SimHost by) {
    Instant now = by.wallClock();
    return new NodeCredentials(now + " " + now.plus(world.certificateLifetime()), "key", "root");
  }

  static Validity validity(NodeCredentials held) {
    String[] dates = held.certificate().split(" ", 2);
    Instant issued = Instant.parse(dates[0]);
    return new Validity(issued.minus(BACK_DATED), issued, Instant.parse(dates[1]), "");
  }

  public void join(Role role, Consumer<Optional<JoinAnswer>> reply) {
    if (leader.state().wasRemoved(caller.id())) {
      reply.accept(Optional.empty());
      return;
    }
    NodeCredentials signed = sign(world, leader.host());
    submit(
        ClusterCommands.admit(SimSwarm.joining(caller, role)),
        admitted ->
            new JoinAnswer.Granted(
                new JoinGrant(
                    caller.id(),
                    leader.state().cluster().orElseThrow().id(),
                    admitted.raftId().isPresent() ? Role.MANAGER : Role.WORKER,
                    signed.certificate(),
                    caller.listeners().advertise(),
                    log().epoch(),
                    ManagerList.of(leader.state()).managers(),
                    admitted.raftId().map(this::raftMembership),
                    Optional.empty()),
                signed,
                caller.listeners()),
        reply);
  }

  void renew(Consumer<Optional<Issued>> reply) {
    Optional<Node> listed = leader.state().nodes().get(caller.id());
    NodeCredentials signed = sign(world, leader.host());
    if (listed.isEmpty()) {
      reply.accept(Optional.empty());
      return;
    }
    Node.Bookkeeping kept = listed.get().bookkeeping();
    submit(
        ClusterCommands.recordRenewal(
            caller.id(), signed.certificate(), Optional.of(caller.listeners().raft())),
        _ ->
            new Issued(
                new RenewGrant(
                    kept.observedRole(),
                    signed.certificate(),
                    signed.root(),
                    log().epoch(),
                    ManagerList.of(leader.state()).managers(),
                    kept.raftId().map(this::raftMembership),
                    Optional.empty(),
                    OptionalLong.of(kept.demotedEpoch().orElse(0))),
                signed,
                validity(signed)),
        reply);
  }

  /** Raft adds only a learner that answers and has the log. */
  void joinVoters(Consumer<Optional<String>> reply) {
    if (claim().filter(members().reachable()::contains).isPresent()) {
      log().promote(caller);
    }
    reply.accept(claim().filter(members().voters()::contains));
  }

  void leaveVoters(Consumer<Optional<String>> reply) {
    Optional<String> spared = claim().filter(this::canSpare);
    spared.ifPresent(log()::evict);
    reply.accept(spared);
  }

  void readmit(Consumer<Optional<RaftMembership>> reply) {
    if (claim().filter(members().reachable()::contains).isPresent()) {
      reply.accept(Optional.empty());
      return;
    }
    claim().ifPresent(log()::evict);
    submit(
        RoleCommands.readmit(caller.id()),
        next -> raftMembership(next.raftId().orElseThrow()),
        reply);
  }

  void moved(Consumer<Optional<NodeId>> reply) {
    Listeners at = caller.listeners();
    submit(
        RoleCommands.updateAddresses(caller.id(), caller.name(), at.advertise(), at.raft()),
        id -> id,
        reply);
  }

  private boolean canSpare(String raftId) {
    List<String> rest = members().voters().stream().filter(id -> !id.equals(raftId)).toList();
    return 2 * rest.stream().filter(members().reachable()::contains).count() > rest.size();
  }

  private Optional<String> claim() {
    return leader.state().nodes().get(caller.id()).flatMap(node -> node.bookkeeping().raftId());
  }

  private RaftMembership raftMembership(String raftId) {
    return new RaftMembership(
        raftId,
        ManagerList.of(leader.state()).voters().stream()
            .filter(voter -> members().voters().contains(voter.raftId()))
            .toList());
  }

  private SimLog log() {
    return leader.log();
  }

  private LogMembers members() {
    return log().group().seenBy(leader.host());
  }

  private <R, A> void submit(
      Command<R> command, Function<R, A> answer, Consumer<Optional<A>> reply) {
    leader.submit(
        command,
        Optional.empty(),
        verdict ->
            reply.accept(
                verdict instanceof Verdict.Accepted<R> accepted
                    ? Optional.of(answer.apply(accepted.result()))
                    : Optional.empty()));
  }
}
