package dev.waggle.manager.core.membership.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Learner;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Issued;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.JoinVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextKey;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A manager whose join gets no further than its certificate. */
class LearnerPromotionTest {
  private final NodeHarness node = new NodeHarness(Members.LEARNER.withStage(Stage.ISSUED));

  @BeforeEach
  void no_leader_gives_it_a_vote() {
    node.facts.elected = false;
    node.on(JoinVoters.class, _ -> false);
    node.start();
  }

  private Optional<Issued> listedAs(NodeIdentity identity) {
    return Members.issued(identity, node.facts.now, Members.ROOT);
  }

  @Test
  void it_warns_after_half_a_minute() {
    node.pass(29);
    assertThat(node.info().warnings()).isEmpty();
    node.pass(2);
    assertThat(node.info().warnings()).singleElement().asString().contains("does not vote yet");
  }

  @Test
  void it_learns_of_its_demotion_also_from_a_manager_that_only_its_agent_knows() {
    ManagerAddress later = new ManagerAddress(new NodeId("c".repeat(25)), "192.0.2.3:2377");
    node.on(
        ReadAgentReport.class,
        _ ->
            new AgentReport(
                Optional.empty(), List.of(later), Optional.empty(), List.of(), false, false));
    node.on(
        NextCertificate.class,
        ask -> ask.manager().equals(later) ? listedAs(Members.WORKER) : Optional.empty());

    node.pass(35);

    assertThat(node.state()).isEqualTo(new Worker());
    node.assertWhole();
  }

  @Test
  void it_asks_twice_a_minute_keeps_its_key_and_takes_nothing_from_another_epoch() {
    node.on(NextCertificate.class, _ -> listedAs(Members.WORKER.withEpoch(new Epoch(2, "x"))));

    node.pass(65);

    assertThat(node.jobs(NextKey.class)).containsExactly(new NextKey(true), new NextKey(true));
    assertThat(node.state()).isInstanceOf(Learner.class);
  }
}
