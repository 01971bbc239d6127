package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.ALONE;
import static dev.waggle.manager.core.membership.lifecycle.Members.FORCE;
import static dev.waggle.manager.core.membership.lifecycle.Members.JOIN;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEARNER;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEAVE;
import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static dev.waggle.manager.core.membership.lifecycle.Members.NEW_MEMBERSHIP;
import static dev.waggle.manager.core.membership.lifecycle.Members.OTHER;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.NodeAction.FollowAutolock;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeHarness.Client;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentRole;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.JoinVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LeaveVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LockedManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NewRaftId;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules of {@link Flows}, and requests that arrive during another flow. */
class NodeStepperTest {
  private static final NodeRequest SEAL = new NodeRequest.ApplyAutolock();

  private NodeHarness node = new NodeHarness();

  private void start(NodeIdentity self) {
    node = new NodeHarness(self);
    node.start();
    node.forget();
  }

  private Client joinAs(NodeIdentity self) {
    node.on(AskToJoin.class, _ -> Members.granted(self, node.facts.credentials));
    return node.request(JOIN);
  }

  private void assertOutside() {
    node.pass(60);
    assertThat(node.facts.identity()).isEmpty();
    node.assertWhole();
  }

  @Test
  void while_an_action_runs_nothing_is_decided() {
    start(WORKER);
    node.hold(FollowAutolock.class);
    node.request(SEAL);
    node.forget();
    Client leave = node.request(LEAVE);
    node.pass(60);
    assertThat(node.effects(NodeEffect.class)).isEmpty();

    node.release(FollowAutolock.class);
    leave.assertSucceeded();
  }

  @Test
  void after_an_action_its_flow_goes_first() {
    node.hold(Install.class);
    Client join = joinAs(WORKER);
    Client leave = node.request(LEAVE);
    node.release(Install.class);

    join.assertSucceeded();
    leave.assertSucceeded();
    assertOutside();
  }

  @Test
  void a_flow_that_enters_a_state_ends_the_owner_of_the_former_one() {
    Client join = node.request(JOIN);
    node.request(LEAVE).assertSucceeded();

    assertOutside();
    assertThat(join.failure()).hasMessageContaining("came in between");
    assertThat(node.jobs(AskToJoin.class)).hasSize(1);
  }

  @Test
  void in_a_transient_state_only_the_owner_runs() {
    start(MANAGER);
    node.hold(LeaveVoters.class);
    Client leave = node.request(LEAVE);
    node.forget();
    Client join = joinAs(WORKER);
    node.pass(10);
    assertThat(node.effects(NodeEffect.class)).isEmpty();

    node.release(LeaveVoters.class);
    leave.assertSucceeded();
    join.assertSucceeded();
  }

  @Test
  void the_watches_start_over_when_node_id_epoch_or_raft_id_change() {
    assertThat(startsOverAs(MANAGER.withNodeId(new NodeId("n".repeat(25))))).isTrue();
    assertThat(startsOverAs(MANAGER.withEpoch(new Epoch(2, "def")))).isTrue();
    assertThat(startsOverAs(MANAGER.withRaftMember(NEW_MEMBERSHIP))).isTrue();
    assertThat(startsOverAs(MANAGER.withManagers(List.of(OTHER)))).isFalse();
  }

  private boolean startsOverAs(NodeIdentity next) {
    start(MANAGER);
    node.hold(ReadAgentReport.class);
    node.pass(5);
    node.request(new NodeRequest.GoBack(MANAGER, next)).assertSucceeded();
    return node.wasCancelled(ReadAgentReport.class)
        && node.jobs(ReadAgentReport.class).contains(new ReadAgentReport(next));
  }

  @Test
  void a_refused_request_performs_no_action() {
    NodeRequest init = Members.init(ALONE, node.facts.credentials);
    node.start();
    assertRefused(LEAVE, FORCE);
    start(WORKER);
    assertRefused(init, JOIN, FORCE, new NodeRequest.GoBack(MANAGER, WORKER));
    start(MANAGER);
    node.on(LockedManagers.class, _ -> Map.of(OTHER, Optional.<Epoch>empty()));
    assertRefused(init, JOIN, FORCE, new NodeRequest.Leave(false));
  }

  @Test
  void a_refused_request_ends_no_join() {
    node.hold(AskToJoin.class);
    Client join = joinAs(WORKER);
    assertRefused(Members.init(ALONE, node.facts.credentials), JOIN, FORCE);
    node.release(AskToJoin.class);

    join.assertSucceeded();
    node.assertWhole();
  }

  private void assertRefused(NodeRequest... requests) {
    node.forget();
    for (NodeRequest request : requests) {
      assertThat(node.request(request).failure()).isInstanceOf(RejectedException.class);
    }
    assertThat(node.jobs(NodeAction.class)).isEmpty();
    assertThat(node.effects(NodeEffect.Publish.class)).isEmpty();
  }

  @Test
  void a_leave_during_a_join_drops_the_grant() {
    node.hold(AskToJoin.class);
    Client join = joinAs(WORKER);
    node.request(new NodeRequest.Leave(false)).assertSucceeded();
    node.release(AskToJoin.class);

    assertThat(node.wasCancelled(AskToJoin.class)).isTrue();
    assertThat(join.failure()).isInstanceOf(RejectedException.class);
    assertOutside();
  }

  @Test
  void a_leave_during_a_recovery_drops_the_new_raft_id() {
    node = new NodeHarness(MANAGER);
    node.facts.logDamaged = true;
    node.on(NewRaftId.class, _ -> Optional.of(NEW_MEMBERSHIP));
    node.hold(NewRaftId.class);
    node.start();
    node.request(LEAVE).assertSucceeded();
    node.release(NewRaftId.class);

    assertThat(node.wasCancelled(NewRaftId.class)).isTrue();
    assertOutside();
  }

  @Test
  void a_leave_waits_for_a_join_of_the_voters_in_flight_and_then_leaves_them() {
    for (boolean taken : List.of(true, false)) {
      node = new NodeHarness();
      node.on(JoinVoters.class, _ -> taken);
      node.hold(JoinVoters.class);
      Client join = joinAs(LEARNER);
      Client leave = node.request(LEAVE);
      node.pass(10);
      leave.assertWaits();
      assertThat(node.jobs(LeaveVoters.class)).isEmpty();

      node.release(JoinVoters.class);
      leave.assertSucceeded();
      assertOutside();
      assertThat(node.jobs(LeaveVoters.class)).hasSize(1);
      assertThat(join.replies()).hasSize(1);
    }
  }

  @Test
  void a_forced_epoch_skips_the_number_of_a_restore_that_the_node_has_refused() {
    NodeHarness manager = new NodeHarness(Members.MANAGER);
    manager.on(
        ReadAgentReport.class,
        _ ->
            new AgentReport(
                Members.fence(1), List.of(), Optional.empty(), List.of(2L), false, false));
    manager.start();

    manager.request(Members.FORCE).assertSucceeded();

    assertThat(manager.self().epoch().count()).isEqualTo(3);
  }

  @Test
  void no_retry_of_the_log_comes_between_the_check_of_a_force_and_the_force() {
    NodeHarness manager = new NodeHarness(Members.MANAGER);
    manager.fail(StartLog.class::isInstance);
    manager.start();
    manager.hold(ReadAgentReport.class);
    manager.request(Members.FORCE);
    manager.forget();

    manager.pass(10);

    assertThat(manager.jobs(StartLog.class)).isEmpty();
  }

  @Test
  void a_state_that_keeps_changing_does_not_starve_the_other_watches() {
    NodeHarness manager = new NodeHarness(Members.MANAGER);
    manager.start();
    manager.forget();

    manager.churn(100);
    manager.jump(Duration.ofSeconds(5));

    assertThat(manager.jobs(Object.class).subList(0, 10))
        .hasAtLeastOneElementOfType(AgentRole.class);
  }
}
