package dev.waggle.manager.adapter.raft.defects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.concurrent.CompletableFuture;
import org.jgroups.raft.util.RequestTable;
import org.junit.jupiter.api.Test;

/** Reproduces jgroups-raft defects in client responses and in running the state machine. */
class ClientDefectsTest extends Scene {

  @Test
  void a_read_commits_a_write_that_only_the_leader_has() throws Exception {
    begin("ABC");
    net.hold("A", "BC");
    CompletableFuture<byte[]> lost = a.write("lost");
    assertThat(lost).isNotDone();

    a.read();

    acknowledged(lost);
    a.crash();
    elect(b, "BC");
    assertThat(historyOf(b)).containsExactly("first", "last");
  }

  @Test
  void a_deposed_leader_answers_a_read_alone() throws Exception {
    begin("ABC");
    net.hold("A", "BC");
    net.install("BC", "BC");
    b.collectVotes();
    acknowledged(b.write("x"));

    assertThat(a.read()).isCompletedWithValue("[first]");
  }

  @Test
  void a_member_whose_state_machine_throws_goes_on_without_the_entry() throws Exception {
    begin("ABC");
    b.machine().failsOn.add("x");

    acknowledged(a.write("x"));

    assertThat(historyOf(a)).containsExactly("first", "x", "last");
    assertThat(b.applied()).containsExactly("first", "last");
  }

  @Test
  void a_write_that_commits_fails_like_one_that_was_refused() throws Exception {
    begin("ABC");
    net.hold("BC", "A");
    CompletableFuture<byte[]> pending = a.write("x");

    elect(b, "BC", "A");

    Throwable refusal = catchThrowable(() -> a.write("refused"));
    assertThat(refusal).hasMessageStartingWith("I'm not the leader");
    assertThat(pending).isCompletedExceptionally();
    assertThat(catchThrowable(pending::join))
        .cause()
        .hasSameClassAs(refusal)
        .hasMessage(refusal.getMessage());
    assertThat(historyOf(b)).containsExactly("first", "x", "last");
  }

  @Test
  void a_request_with_a_quorum_that_is_not_applied_yet_never_ends() {
    RequestTable<String> requests = new RequestTable<>();
    CompletableFuture<byte[]> counted = new CompletableFuture<>();
    CompletableFuture<byte[]> waiting = new CompletableFuture<>();
    requests.create(1, "A", counted, () -> 2);
    requests.create(2, "A", waiting, () -> 2);
    requests.add(1, "B", () -> 2);

    requests.destroy(new IllegalStateException("the leader steps down"));

    assertThat(waiting).isCompletedExceptionally();
    assertThat(counted).isNotDone();
  }
}
