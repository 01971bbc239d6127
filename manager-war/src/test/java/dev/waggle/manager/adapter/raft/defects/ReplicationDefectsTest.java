package dev.waggle.manager.adapter.raft.defects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jgroups.raft.util.CommitTable;
import org.jgroups.raft.util.RequestTable;
import org.junit.jupiter.api.Test;

/** Reproduces jgroups-raft defects in how entries are appended, counted and resent. */
class ReplicationDefectsTest extends Scene {

  @Test
  void a_follower_that_is_sent_a_committed_entry_claims_its_whole_log() throws Exception {
    begin("ABC");

    assertThat(historyAfterAnswerToResend()).containsExactly("first", "stale", "last");
  }

  @Test
  void a_follower_that_is_sent_an_entry_it_holds_claims_its_whole_log() throws Exception {
    begin("ABC");
    net.hold("BC", "A");
    a.write("shared");

    assertThat(historyAfterAnswerToResend()).containsExactly("first", "shared", "stale", "last");
  }

  /** Member A acks a resend with the index of "stale". B counts that as an ack of "lost". */
  private List<String> historyAfterAnswerToResend() {
    net.hold("A", "BC");
    a.write("stale");
    elect(b, "BC", "A");
    net.partition("BA", "C");
    net.hold("A", "B");
    b.idle();
    net.hold("B", "A");
    CompletableFuture<byte[]> lost = b.write("lost");
    net.release("A", "B");
    acknowledged(lost);

    b.crash();
    elect(a, "CA");
    return historyOf(a);
  }

  @Test
  void an_empty_append_commits_entries_that_the_leader_does_not_have() throws Exception {
    begin("ABC");
    net.hold("A", "BC");
    a.write("stale");
    elect(b, "BC", "A");
    acknowledged(b.write("x"));
    net.partition("BCA");

    b.read(); // multicasts an empty append

    assertThat(b.applied()).containsExactly("first", "x");
    assertThat(a.applied()).containsExactly("first", "stale");
  }

  @Test
  void a_mismatch_deletes_committed_entries_before_it() throws Exception {
    begin("ABCDE");
    net.hold("A", "DE");
    net.hold("BC", "A");
    CompletableFuture<byte[]> lost = a.write("lost");
    net.hold("A", "C");
    a.write("only on B");
    net.release("BC", "A");
    acknowledged(lost);
    a.crash();
    elect(c, "CDE", "B");
    net.hold("C", "DE");
    c.write("x");
    c.write("y");
    net.reconnect("CDEB");

    c.idle(); // B's entry 3 is not C's, and it deletes entry 2 with it

    assertThat(b.raft().lastAppended()).isEqualTo(1);
    c.crash();
    elect(b, "BDE");
    assertThat(historyOf(b)).containsExactly("first", "last");
  }

  @Test
  void an_entry_of_an_old_term_is_committed_by_counting() throws Exception {
    begin("ABC");
    net.hold("A", "BC");
    a.write("x");
    elect(b, "BC", "A");
    net.hold("B", "C");
    b.write("y");

    elect(a, "AC", "B");
    a.idle();
    assertThat(a.applied()).containsExactly("first", "x");

    elect(b, "BC", "A");
    assertThat(historyOf(b)).containsExactly("first", "y", "last");
  }

  @Test
  void a_leader_that_is_deposed_within_a_batch_still_appends() throws Exception {
    begin("ABC");
    a.pause();
    a.write("of term 1");
    net.install("BC", "BC");
    b.collectVotes();
    acknowledged(b.write("of term 2"));
    net.install("BC", "BCA");
    b.idle();

    a.resume();

    assertThat(a.leads()).isFalse();
    assertThat(a.termsInLog()).containsExactly(1L, 2L, 1L);
  }

  @Test
  void a_majority_for_an_earlier_entry_is_not_reported() {
    RequestTable<String> requests = new RequestTable<>();
    requests.create(1, "A", null, () -> 3);
    requests.create(2, "A", null, () -> 3);

    assertThat(requests.add(1, "B", () -> 3)).isFalse();
    assertThat(requests.add(2, "C", () -> 3)).isFalse();

    assertThat(requests.isCommitted(1)).isTrue();
  }

  @Test
  void a_busy_leader_never_resends() throws Exception {
    begin("ABC");
    net.partition("AB", "C");
    acknowledged(a.write("missed"));
    net.partition("ABC");

    for (int i = 0; i < 20; i++) { // resend_interval is 0, so it passes between any two
      acknowledged(a.write("x"));
    }

    assertThat(c.raft().lastAppended()).isEqualTo(1);
    settle();
    assertThat(c.applied()).isEqualTo(a.applied());
  }

  @Test
  void a_member_with_a_higher_term_is_left_behind() throws Exception {
    begin("ABC");
    net.partition("AB", "C");
    net.install("C", "CB");
    c.collectVotes(); // fails, but raises C's term to 2
    net.partition("AB", "C");
    settle();

    net.partition("ABC");
    settle();

    assertThat(historyOf(a)).containsExactly("first", "last");
    assertThat(a.raft().currentTerm()).isLessThan(c.raft().currentTerm());
    assertThat(c.applied()).containsExactly("first");
  }

  @Test
  void the_hint_of_a_refusal_is_taken_for_a_match() throws Exception {
    begin("ABC");
    net.hold("A", "BC");
    a.write("stale");
    elect(b, "BC", "A");
    b.write("x");
    b.write("y");
    net.partition("BCA");

    b.write("z"); // A refuses it: its log ends at 2

    CommitTable.Entry progress = b.raft().commitTable().get(a.address());
    assertThat(progress.matchIndex()).isEqualTo(2);
    assertThat(a.termsInLog()).containsExactly(1L, 1L);
    assertThat(b.termsInLog()).startsWith(1L, 2L);
  }
}
