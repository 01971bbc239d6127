package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Superseded;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Epochs;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** R11: tests what a manager reports about the epochs of managers it cannot reach over Raft. */
class EpochWatchTest {
  private final NodeHarness node = new NodeHarness(MANAGER.withEpoch(new Epoch(2, "aa")));

  private void otherIsIn(long count, String nonce) {
    EpochStatus life =
        new EpochStatus(count, nonce, Optional.of(true), 1, 1, List.of(), false, Optional.empty());
    node.facts.elected = false;
    node.on(Epochs.class, ask -> Map.of(ask.managers().getFirst(), life));
    node.pass(15);
  }

  @Test
  void another_epoch_of_the_same_number_is_one_line_however_often_it_is_seen() {
    otherIsIn(2, "bb");

    assertThat(node.jobs(Epochs.class)).hasSizeGreaterThan(2);
    assertThat(node.state()).as("neither gives way").isEqualTo(new Manager());
    assertThat(node.logged(Level.ERROR))
        .singleElement()
        .asString()
        .contains("The swarm has split in two", "manager 192.0.2.2:2377", "epoch 2");
  }

  @Test
  void the_same_epoch_and_a_later_one_are_no_split() {
    otherIsIn(2, "aa");
    node.assertWhole();
    assertThat(node.logged(Level.ERROR)).isEmpty();

    otherIsIn(3, "bb");
    assertThat(node.state()).isInstanceOf(Superseded.class);
    assertThat(node.facts.log()).isEmpty();
    assertThat(node.info().error()).contains("manager 192.0.2.2:2377", "epoch 3");
    assertThat(node.logged(Level.ERROR)).containsExactly(node.info().error());
  }
}
