package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.ALONE;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEAVE;
import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static dev.waggle.manager.core.membership.lifecycle.Members.OTHER;
import static dev.waggle.manager.core.membership.lifecycle.Members.ROOT;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Failed;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentRole;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.RoleHint;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Submit;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RenewalTest {
  private static void tell(NodeHarness node, Role role, Optional<String> trust) {
    node.on(AgentRole.class, _ -> Optional.of(new RoleHint(role, trust, role + " " + trust)));
  }

  private static NodeHarness demoted(NodeIdentity self) {
    NodeHarness node = new NodeHarness(self);
    tell(node, Role.WORKER, Optional.empty());
    return node;
  }

  private static int pollsPerSecond(NodeHarness node) {
    node.pass(1);
    node.forget();
    node.pass(1);
    return node.jobs(AgentRole.class).size();
  }

  @Test
  void a_failure_is_not_the_end_of_it() {
    NodeHarness node = demoted(MANAGER);
    node.fail(NextCertificate.class::isInstance);
    node.pass(1);

    assertThat(node.jobs(NextCertificate.class)).hasSizeGreaterThan(1);
    node.assertWhole();
  }

  @Test
  void only_a_manager_with_nothing_to_renew_polls_seldom() {
    assertThat(pollsPerSecond(new NodeHarness(WORKER))).isEqualTo(4);
    assertThat(pollsPerSecond(new NodeHarness(MANAGER))).isZero();
    assertThat(pollsPerSecond(demoted(MANAGER))).isEqualTo(4);
  }

  @Test
  void a_change_of_the_state_makes_a_manager_poll_each_second_for_a_while() {
    NodeHarness node = new NodeHarness(MANAGER);
    node.pass(1);
    node.churn(0);
    assertThat(pollsPerSecond(node)).isOne();

    node.pass(30);
    node.forget();
    node.pass(10);
    assertThat(node.jobs(AgentRole.class)).hasSize(2);
  }

  /** {@code swarm leave --force; swarm init --cert-expiry 1h} takes less than a second. */
  @Test
  void a_swarm_that_is_entered_between_two_polls_is_renewed_by_its_own_certificate() {
    NodeHarness node = new NodeHarness(ALONE);
    NodeIdentity next = ALONE.withNodeId(new NodeId("n".repeat(25))).withManagers(List.of());
    node.start();
    node.hold(Wipe.class);
    node.request(LEAVE);
    node.request(
        Members.init(next, Members.credentials(node.facts.now, Duration.ofHours(1), ROOT)));
    node.release(Wipe.class);
    node.pass(1);
    assertThat(node.jobs(NextCertificate.class)).isEmpty();

    node.jump(Duration.ofMinutes(50));
    assertThat(node.jobs(NextCertificate.class)).hasSize(1);
  }

  @Test
  void in_a_root_rotation_a_worker_asks_the_managers_that_its_agent_knows() {
    NodeHarness node = new NodeHarness(WORKER);
    ManagerAddress today = new ManagerAddress(new NodeId("c".repeat(25)), "192.0.2.3:2377");
    node.on(
        ReadAgentReport.class,
        _ ->
            new AgentReport(
                Optional.empty(), List.of(today), Optional.empty(), List.of(), false, false));
    tell(node, Role.WORKER, Optional.of(ROOT));
    node.start();
    assertThat(node.jobs(NextCertificate.class)).as("for what it has").isEmpty();

    tell(node, Role.WORKER, Optional.of("next"));
    node.jump(Duration.ofMillis(250));
    node.jump(Duration.ofMillis(250));
    assertThat(node.jobs(NextCertificate.class))
        .extracting(NextCertificate::manager)
        .containsExactly(today, OTHER);
  }

  @Test
  void a_worker_that_goes_back_to_an_earlier_epoch_does_not_renew_in_the_later_one() {
    NodeHarness node = new NodeHarness(WORKER.withEpoch(new Epoch(2, "later")));
    node.on(AgentFence.class, _ -> Members.fence(2));
    node.start();
    node.request(new NodeRequest.GoBack(node.self(), WORKER)).assertSucceeded();
    node.pass(5);

    assertThat(node.jobs(NextCertificate.class)).isEmpty();
  }

  @Test
  void a_manager_follows_no_root_rotation_that_its_own_log_does_not_have() {
    NodeHarness node = new NodeHarness(MANAGER);
    tell(node, Role.MANAGER, Optional.of("next"));
    node.pass(5);

    assertThat(node.jobs(NextCertificate.class)).isEmpty();
  }

  @Test
  void nor_does_it_take_another_root_when_it_renews_for_another_reason() {
    NodeHarness node = demoted(MANAGER);
    node.on(NextCertificate.class, _ -> Members.issued(MANAGER, node.facts.now, "next"));
    node.start();

    assertThat(node.jobs(NextCertificate.class)).hasSize(1);
    assertThat(node.facts.credentials.root()).isEqualTo(ROOT);
  }

  /** The node was being demoted, and the entry that restores its role is not written yet. */
  @Test
  void who_recreates_the_swarm_asks_for_no_role_before_that_is_done() {
    NodeHarness node = demoted(ALONE.withStage(Stage.FORCING));
    node.fail(Submit.class::isInstance);
    node.pass(4);
    assertThat(node.state()).as("the watches run").isInstanceOf(Failed.class);
    assertThat(node.jobs(NextCertificate.class)).isEmpty();

    node.fail(_ -> false);
    node.pass(2);
    assertThat(node.jobs(NextCertificate.class)).isNotEmpty();
  }

  @Test
  void a_demoted_manager_whose_peers_are_all_replaced_asks_the_new_ones_of_its_epoch() {
    ManagerAddress later = new ManagerAddress(new NodeId("c".repeat(25)), "192.0.2.3:2377");
    NodeHarness demoted = new NodeHarness(Members.MANAGER);
    demoted.facts.elected = false;
    demoted.on(AgentRole.class, _ -> Optional.of(new RoleHint(Role.WORKER, Optional.empty(), "1")));
    demoted.on(
        ReadAgentReport.class,
        _ ->
            new AgentReport(
                Optional.empty(), List.of(later), Optional.empty(), List.of(), false, false));
    demoted.start();

    for (Epoch epoch : List.of(new Epoch(2, "other"), Members.MANAGER.epoch())) {
      assertThat(demoted.state()).isEqualTo(new Manager());
      demoted.on(
          NextCertificate.class,
          ask ->
              Members.issued(Members.WORKER.withEpoch(epoch), demoted.facts.now, Members.ROOT)
                  .filter(_ -> ask.manager().equals(later)));
      demoted.pass(10);
    }

    assertThat(demoted.state()).isEqualTo(new Worker());
  }

  @Test
  void a_certificate_is_also_tried_at_the_managers_that_its_grant_names() {
    ManagerAddress later = new ManagerAddress(new NodeId("c".repeat(25)), "192.0.2.3:2377");
    NodeIdentity listed = Members.WORKER.withManagers(List.of(later));
    NodeHarness demoted = new NodeHarness(Members.MANAGER);
    demoted.on(AgentRole.class, _ -> Optional.of(new RoleHint(Role.WORKER, Optional.empty(), "1")));
    demoted.on(NextCertificate.class, _ -> Members.issued(listed, demoted.facts.now, Members.ROOT));
    demoted.on(TryCertificate.class, ask -> ask.manager().equals(later));

    demoted.start();

    assertThat(demoted.state()).isEqualTo(new Worker());
  }
}
