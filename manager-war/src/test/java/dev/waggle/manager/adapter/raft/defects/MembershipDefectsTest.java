package dev.waggle.manager.adapter.raft.defects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Reproduces jgroups-raft defects in membership changes and quorum size. */
class MembershipDefectsTest extends Scene {

  @Test
  void a_start_from_a_snapshot_keeps_the_configured_majority() throws Exception {
    begin("A", "BC");
    acknowledged(a.addServer("B"));
    acknowledged(a.addServer("C"));
    settle();
    acknowledged(a.snapshot());
    restart(a);
    assertThat(a.raft().members()).hasSize(3);

    elect(a, "A", "BC");
    acknowledged(a.write("lost"));

    b.collectVotes();
    assertThat(historyOf(b)).containsExactly("first", "last");
  }

  @Test
  void an_installed_snapshot_keeps_the_configured_majority() throws Exception {
    begin("A", "BC");
    net.partition("AB", "C");
    acknowledged(a.addServer("B"));
    acknowledged(a.addServer("C"));
    acknowledged(a.snapshot());

    net.partition("ABC");
    settle();

    assertThat(c.raft().members()).hasSize(3);
    assertThat(c.raft().majority()).isEqualTo(1);
  }

  @Test
  void a_new_voter_does_not_vote_until_it_hears_of_the_commit() throws Exception {
    begin("A", "B");
    acknowledged(a.addServer("B"));
    assertThat(b.raft().lastAppended()).isEqualTo(a.raft().lastAppended());

    restart(a);
    net.partition("AB");
    settle();

    assertThat(a.collectsVotes()).isTrue();
    assertThat(net.running()).noneMatch(Member::leads);
  }

  @Test
  void a_leader_counts_itself_for_its_own_removal() throws Exception {
    begin("ABC");
    net.partition("AB", "C");

    acknowledged(a.removeServer("A")); // acknowledged by only one of B and C

    assertThat(c.raft().lastAppended()).isEqualTo(1);
  }

  @Test
  void a_new_leader_begins_a_change_while_another_is_uncommitted() throws Exception {
    begin("ABC");
    net.hold("BC", "A");
    a.addServer("D");
    a.crash();
    elect(b, "BC");
    net.hold("C", "B");

    CompletableFuture<byte[]> second = b.addServer("E");

    assertThat(b.raft().commitIndex()).isEqualTo(1);
    assertThat(b.raft().lastAppended()).isEqualTo(3);
    assertThat(b.raft().log().get(3).internal()).isTrue();
    net.release("C", "B");
    acknowledged(second); // by two of five voters
    assertThat(b.raft().members()).hasSize(5);
  }
}
