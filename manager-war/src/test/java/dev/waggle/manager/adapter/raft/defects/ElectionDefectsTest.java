package dev.waggle.manager.adapter.raft.defects;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Reproduces jgroups-raft defects in how a view's coordinator runs an election. */
class ElectionDefectsTest extends Scene {

  @Test
  void the_coordinator_counts_votes_against_its_own_outdated_voters() throws Exception {
    begin("ABC", "DE");
    net.partition("ABDE", "C");
    acknowledged(a.addServer("D"));
    acknowledged(a.addServer("E"));
    settle();
    net.hold("A", "B");
    acknowledged(a.write("lost"));
    a.crash();
    e.crash();

    elect(b, "CBD"); // for C, its own vote and B's are two of three; D has "lost"

    assertThat(b.raft().members()).hasSize(5);
    assertThat(historyOf(b)).containsExactly("first", "last");
  }

  @Test
  void a_voter_that_left_the_view_counts_but_its_log_does_not() throws Exception {
    begin("ABCDE");
    net.hold("A", "CD");
    acknowledged(a.write("lost"));
    a.crash();
    net.partition("CDBE");
    net.hold("E", "C");

    c.collectVotes( // from C, D and B; only B has "lost"
        () -> {
          b.crash();
          net.install("CDE", "CDE");
        });

    assertThat(c.leads()).isTrue();
    net.release("E", "C");
    assertThat(historyOf(c)).containsExactly("first", "last");
  }

  @Test
  void a_late_vote_counts_in_the_next_term() throws Exception {
    begin("ABC");
    net.partition("A", "B", "C");
    net.reconnect("AB");
    net.hold("B", "A");
    a.collectVotes(); // term 2: B's vote is late
    net.install("CB", "CB");
    c.collectVotes(); // term 2: B has voted
    c.collectVotes(); // term 3: B votes for C

    a.collectVotes(() -> net.release("B", "A"));

    assertThat(a.leads()).isTrue();
    assertThat(c.leads()).isTrue();
    assertThat(a.raft().currentTerm()).isEqualTo(c.raft().currentTerm());
  }
}
