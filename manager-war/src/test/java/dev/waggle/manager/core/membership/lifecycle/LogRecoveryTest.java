package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.ALONE;
import static dev.waggle.manager.core.membership.lifecycle.Members.LEARNER;
import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static dev.waggle.manager.core.membership.lifecycle.Members.NEW_MEMBERSHIP;
import static dev.waggle.manager.core.membership.lifecycle.Members.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Learner;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.LogStart;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SetLogAside;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.JoinVoters;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NewRaftId;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.PollManagers;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogRecoveryTest {
  private static final String NEEDS =
      "entry 6 is damaged. This manager needs a leader to get a new copy. ";

  private static NodeHarness damaged(NodeIdentity self) {
    NodeHarness node = new NodeHarness(self);
    node.facts.logDamaged = true;
    return node;
  }

  private static String othersAre(NodeHarness node, NoLeaderAdvice.Condition condition) {
    List<NoLeaderAdvice.Voter> found =
        List.of(NoLeaderAdvice.Voter.of(OTHER.nodeId(), "b", condition));
    node.on(PollManagers.class, _ -> found);
    return NoLeaderAdvice.advice(found, MANAGER.nodeId());
  }

  @Test
  void a_whole_log_is_opened_as_it_is() {
    NodeHarness node = new NodeHarness(MANAGER);
    node.start();

    assertThat(node.self()).isEqualTo(MANAGER);
    assertThat(node.jobs(StartLog.class)).containsExactly(new StartLog(MANAGER, LogStart.EXISTING));
    assertThat(node.logged(Level.ERROR)).isEmpty();
  }

  @Test
  void a_new_raft_id_that_nobody_answers_yet_is_still_to_be_taken() {
    NodeHarness node = damaged(MANAGER);
    node.start();
    node.on(NewRaftId.class, _ -> Optional.of(NEW_MEMBERSHIP));
    node.fail(StartLog.class::isInstance);
    node.pass(2);
    assertThat(node.state()).isEqualTo(new Learner("broken"));
    assertThat(node.self()).isEqualTo(LEARNER.withStage(Stage.SEATING));

    node.fail(_ -> false);
    node.pass(5);
    node.assertWhole();
  }

  @Test
  void a_damaged_log_is_set_aside_and_fetched_anew_under_a_new_raft_id() {
    NodeHarness node = damaged(MANAGER);
    String first = othersAre(node, NoLeaderAdvice.Condition.OFF);
    node.start();
    String second = othersAre(node, NoLeaderAdvice.Condition.HAS_LEADER);
    node.on(NewRaftId.class, _ -> Optional.of(NEW_MEMBERSHIP));
    node.hold(JoinVoters.class);
    node.pass(1);

    NodeIdentity next = LEARNER.withStage(Stage.SEATING);
    assertThat(node.jobs(NodeAction.class))
        .containsSubsequence(
            new SetLogAside(), new Save(next), new StartLog(next, LogStart.EXISTING_OR_EMPTY));
    assertThat(node.jobs(StartLog.class)).hasSize(2);
    assertThat(node.self().stage().isMember()).as("its tasks run on").isTrue();
    assertThat(node.logged(Level.ERROR))
        .containsExactly("entry 6 is damaged", NEEDS + first, NEEDS + second);
  }

  @Test
  void the_only_manager_says_what_is_wrong_and_what_to_do_and_touches_nothing() {
    NodeHarness node = damaged(ALONE);
    node.pass(60);

    assertThat(node.info().error())
        .isEqualTo(
            "entry 6 is damaged, and this is the only manager: restore /data from a backup, or"
                + " remove it to start over");
    assertThat(node.jobs(SetLogAside.class)).isEmpty();
    assertThat(node.self()).isEqualTo(ALONE);
  }

  @Test
  void nothing_is_changed_but_the_log_set_aside_while_nobody_answers() {
    NodeHarness node = damaged(MANAGER);
    node.pass(60);

    assertThat(node.jobs(NodeAction.class)).endsWith(new SetLogAside());
    assertThat(node.self()).isEqualTo(MANAGER);
    assertThat(node.facts.log()).isEmpty();
    assertThat(node.facts.portOpen).as("the others can ask it").isTrue();
  }
}
