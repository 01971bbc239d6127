package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.raft.FutureCallback;
import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.LogFailedException;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.core.raft.RaftMessage.Append;
import dev.waggle.manager.core.raft.RaftMessage.AppendAnswer;
import dev.waggle.manager.core.raft.RaftMessage.InstallSnapshot;
import dev.waggle.manager.core.raft.RaftMessage.VoteAnswer;
import dev.waggle.manager.core.raft.RaftMessage.VoteRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Feeds single messages to one Raft node and checks its decisions and replies. */
class RaftNodeTest {
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");
  private static final long WINDOW = 4 << 20;
  private final SimulatedDisk disk = new SimulatedDisk();
  private final List<RaftMessage> sent = new ArrayList<>();
  private final List<Runnable> later = new ArrayList<>();
  private ChecksummedLog log = ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
  private final RecordingMachine machine = new RecordingMachine();
  private RaftRules rules = RaftRules.ALL;
  private long now = 10_000;

  private RaftNode node(List<String> given, RaftTuning tuning) {
    Background background = (work, then) -> later.addAll(List.of(work, then));
    Replica replica =
        new Replica(new RaftMember("a.1", given, tuning), log, machine, background, rules);
    RaftNode node = Nodes.of(replica, (_, message) -> sent.add(message));
    node.start(now);
    return node;
  }

  private RaftNode node() {
    return node(THREE, RaftTuning.DEFAULT);
  }

  /** Entry 1 is the configuration of term 1; the others have these terms. */
  private void holds(long... terms) {
    log.append(1, List.of(VoterHistory.entry(1, THREE)));
    List<LogEntry> rest = new ArrayList<>();
    Arrays.stream(terms).forEach(t -> rest.add(entry(t)));
    if (terms.length > 0) {
      log.append(2, rest);
    }
  }

  private static LogEntry entry(long term) {
    byte[] text = ("of " + term).getBytes(StandardCharsets.UTF_8);
    return new LogEntry(term, text);
  }

  private static List<LogEntry> entries(long... terms) {
    return Arrays.stream(terms).mapToObj(RaftNodeTest::entry).toList();
  }

  private <T> T lastSent(Class<T> type) {
    return sent.stream().filter(type::isInstance).map(type::cast).reduce((_, y) -> y).orElseThrow();
  }

  private void pass(RaftNode node, Duration time) {
    long end = now + time.toMillis();
    while (now < end) {
      now += 25;
      node.tick(now);
      node.flush(now);
    }
  }

  private void receive(RaftNode node, String from, RaftMessage message) {
    node.receive(now, from, message);
    node.flush(now);
  }

  /** Returns a leader elected by b, with c also reachable. Its first entry is uncommitted. */
  private RaftNode elected() {
    RaftNode node = node();
    node.onView(now, Set.of("b.1", "c.1"), false);
    pass(node, Duration.ofMillis(100));
    long term = node.term() + 1;
    receive(node, "b.1", new VoteAnswer(node.term(), term, true, true, "", Optional.empty()));
    receive(node, "b.1", new VoteAnswer(term, term, true, false, "", Optional.empty()));
    assertThat(node.leads()).isTrue();
    return node;
  }

  private RaftNode leading() {
    RaftNode node = elected();
    receive(node, "b.1", new AppendAnswer(node.term(), true, log.lastAppended(), 0));
    assertThat(machine.leadership()).isEqualTo(new Leadership.Leading(node.term()));
    return node;
  }

  /** The same test with a rule left out must fail. */
  private static void needs(WithoutRule without, Consumer<RaftNodeTest> test) {
    RaftNodeTest bare = new RaftNodeTest();
    bare.rules = without.rules;
    assertThatThrownBy(() -> test.accept(bare))
        .as("without %s", without)
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void a_heartbeat_that_has_waited_out_a_stall_informs_nobody() {
    holds(1);
    RaftNode node = node();
    RaftMessage heartbeat = new RaftMessage.Append(1, 2, 1, List.of(), 2, 0);
    now += 60_000;
    node.receive(now, "b.1", heartbeat);
    node.tick(now);
    node.receive(now + 10, "b.1", heartbeat);
    assertThat(node.status(Optional.empty()).caughtUpAt()).isEmpty();
    node.receive(now + 1_000, "b.1", heartbeat);
    assertThat(node.status(Optional.empty()).caughtUpAt()).hasValue(now + 1_000);
  }

  @Test
  void a_leader_is_informed_as_of_the_last_answer_of_a_majority() {
    holds(1);
    RaftNode node = leading();
    long answered = now;
    pass(node, Duration.ofMillis(500));
    assertThat(node.status(Optional.empty()).caughtUpAt()).hasValue(answered);
  }

  @Test
  void a_follower_is_informed_only_with_all_that_the_leader_has_committed() {
    holds(1);
    RaftNode node = node();
    node.receive(now, "b.1", new RaftMessage.Append(1, 2, 1, List.of(), 3, 0));
    assertThat(node.status(Optional.empty()).caughtUpAt()).isEmpty();
    node.receive(now + 5, "b.1", new RaftMessage.Append(1, 2, 1, entries(1), 3, 0));
    node.tick(now + 50);
    assertThat(node.status(Optional.empty()).caughtUpAt()).hasValue(now + 5);
  }

  @Test
  void each_rule_is_needed() {
    needs(
        WithoutRule.R1,
        RaftNodeTest::a_follower_claims_exactly_what_was_sent_and_takes_the_leaders_entries);
    needs(WithoutRule.R2, RaftNodeTest::a_new_leader_commits_old_entries_only_with_one_of_its_own);
    needs(WithoutRule.R3, RaftNodeTest::a_member_with_the_higher_log_refuses_and_stands_itself);
    needs(WithoutRule.R4, RaftNodeTest::a_late_vote_of_an_earlier_round_elects_nobody);
    needs(
        WithoutRule.R6,
        RaftNodeTest::what_was_proposed_in_a_run_in_which_leadership_ended_is_not_appended);
    needs(WithoutRule.R7, RaftNodeTest::an_old_snapshot_is_only_acknowledged);
    needs(WithoutRule.R9, RaftNodeTest::the_newest_configuration_counts_also_before_it_commits);
    needs(WithoutRule.R9, RaftNodeTest::one_of_two_voters_removes_the_other_that_has_just_died);
    needs(WithoutRule.R9_LEADER, RaftNodeTest::a_leader_that_removes_itself_does_not_count_itself);
    needs(WithoutRule.R10, RaftNodeTest::before_its_own_entry_a_leader_answers_nothing);
    needs(WithoutRule.R10, RaftNodeTest::one_change_of_the_voters_at_a_time);
    needs(
        WithoutRule.R12_LEADER,
        RaftNodeTest::a_leader_that_hears_no_majority_steps_down_and_its_reads_fail);
    needs(
        WithoutRule.R12_VOTER, RaftNodeTest::who_hears_its_leader_gives_no_vote_and_keeps_its_term);
    needs(WithoutRule.R13, RaftNodeTest::a_read_waits_for_a_round_that_was_sent_after_it);
    needs(
        WithoutRule.R14_STANDS,
        RaftNodeTest::who_lost_a_record_does_not_stand_and_votes_for_those_that_may_have_it);
    needs(
        WithoutRule.R14_VOTES,
        RaftNodeTest::who_lost_a_record_does_not_stand_and_votes_for_those_that_may_have_it);
    needs(WithoutRule.R15, RaftNodeTest::a_raft_id_twice_in_the_view_means_no_leader);
    needs(WithoutRule.R15, RaftNodeTest::a_raft_id_twice_in_the_view_also_ends_a_round_of_votes);
  }

  @Test
  void a_member_with_the_higher_log_refuses_and_stands_itself() {
    holds(1, 1);
    RaftNode node = node();
    node.onView(now, Set.of("b.1", "c.1"), false);
    receive(node, "b.1", new VoteRequest(2, 1, 2, true));
    assertThat(lastSent(VoteAnswer.class).granted()).isFalse();
    assertThat(lastSent(VoteRequest.class)).isEqualTo(new VoteRequest(2, 1, 3, true));
  }

  @Test
  void one_change_of_the_voters_at_a_time() {
    holds();
    RaftNode node = leading();
    FutureCallback<CommittedEntry> first = new FutureCallback<>();
    FutureCallback<CommittedEntry> second = new FutureCallback<>();
    node.changeVoter(now, "c.1", false, first);
    node.changeVoter(now, "b.1", false, second);
    assertThatThrownBy(() -> second.getNow(null))
        .hasCauseInstanceOf(MembershipRefusedException.class);
    receive(node, "b.1", new AppendAnswer(node.term(), true, log.lastAppended(), 0));
    assertThat(first).isCompleted();
    assertThat(node.voters()).containsExactly("a.1", "b.1");
  }

  /** The library uses the last applied voter list, so it would wait forever for the dead voter. */
  @Test
  void one_of_two_voters_removes_the_other_that_has_just_died() {
    RaftNode node = leadingWith(List.of("a.1", "b.1"));
    FutureCallback<CommittedEntry> removal = new FutureCallback<>();
    node.changeVoter(now, "b.1", false, removal);
    assertThat(removal).isCompleted();
  }

  /** The library counts the leader's own ack before it appends the new voter list. */
  @Test
  void the_only_voter_does_not_add_a_second_one_alone() {
    RaftNode node = leadingWith(List.of("a.1"));
    FutureCallback<CommittedEntry> added = new FutureCallback<>();
    node.changeVoter(now, "b.1", true, added);
    assertThat(added).isNotDone();
    holdsAll(node, "b.1");
    assertThat(added).isCompleted();
  }

  @Test
  void a_leader_that_removes_itself_does_not_count_itself() {
    holds();
    RaftNode node = leading();
    FutureCallback<CommittedEntry> removal = new FutureCallback<>();
    node.changeVoter(now, "a.1", false, removal);
    holdsAll(node, "b.1");
    assertThat(removal).as("b alone is no majority of b and c").isNotDone();
    holdsAll(node, "c.1");
    assertThat(removal).isCompleted();
    assertThat(node.leads()).isFalse();
  }

  /** Returns a leader whose first log entry lists these voters. */
  private RaftNode leadingWith(List<String> voters) {
    log.append(1, List.of(VoterHistory.entry(1, voters)));
    RaftNode node = node();
    node.onView(now, Set.of("b.1"), false);
    pass(node, Duration.ofMillis(100));
    receive(node, "b.1", new VoteAnswer(1, 2, true, true, "", Optional.empty()));
    receive(node, "b.1", new VoteAnswer(2, 2, true, false, "", Optional.empty()));
    holdsAll(node, "b.1");
    assertThat(machine.leadership()).isEqualTo(new Leadership.Leading(2));
    return node;
  }

  /** An operator who checks the quorum before stopping a manager must see only committed voters. */
  @Test
  void a_new_voter_stands_for_the_others_only_when_its_addition_is_committed() {
    holds();
    RaftNode node = leading();
    node.onView(now, Set.of("b.1", "c.1", "d.1"), false);
    receive(node, "d.1", new AppendAnswer(node.term(), true, log.lastAppended(), 0));
    FutureCallback<CommittedEntry> asked = new FutureCallback<>();
    FutureCallback<CommittedEntry> askedAgain = new FutureCallback<>();
    node.changeVoter(now, "d.1", true, asked);
    node.changeVoter(now, "d.1", true, askedAgain);
    assertThat(node.voters()).contains("d.1");
    assertThat(asked).isNotDone();
    assertThat(askedAgain).as("not done, whatever it is told").isCompletedExceptionally();
    assertThat(standing(node)).containsExactlyInAnyOrder("a.1", "b.1", "c.1");
    receive(node, "b.1", new AppendAnswer(node.term(), true, log.lastAppended(), 0));
    receive(node, "c.1", new AppendAnswer(node.term(), true, log.lastAppended(), 0));
    assertThat(standing(node)).containsExactlyInAnyOrder("a.1", "b.1", "c.1", "d.1");
    node.onView(now, Set.of("b.1"), false);
    assertThat(standing(node)).containsExactlyInAnyOrder("a.1", "b.1");
  }

  private static Set<String> standing(RaftNode node) {
    return node.status(Optional.empty()).reachableVoters();
  }

  /** R6: if leadership ends within a batch of events, the batch's proposals are not appended. */
  @Test
  void what_was_proposed_in_a_run_in_which_leadership_ended_is_not_appended() {
    holds();
    RaftNode node = leading();
    long last = log.lastAppended();
    FutureCallback<CommittedEntry> write = new FutureCallback<>();
    node.propose(now, node.term(), new byte[] {1}, write);
    node.receive(now, "c.1", new VoteRequest(9, 9, 9, false));
    node.receive(now, "c.1", new Append(9, 0, 0, List.of(), 0, 0));
    node.flush(now);
    assertThat(log.lastAppended()).isEqualTo(last);
    assertThatThrownBy(() -> write.getNow(null)).hasCauseInstanceOf(NotLeaderException.class);
  }

  @Test
  void a_follower_claims_exactly_what_was_sent_and_takes_the_leaders_entries() {
    holds(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1); // entries 2 to 12
    log.commitIndex(7);
    RaftNode node = node();
    receive(node, "b.1", new Append(2, 7, 1, entries(1, 1, 1, 2), 7, 0));
    assertThat(lastSent(AppendAnswer.class)).isEqualTo(new AppendAnswer(2, true, 11, 0));
    assertThat(log.lastAppended()).isEqualTo(11);
    assertThat(log.termAt(11)).isEqualTo(2);
    receive(node, "b.1", new Append(2, 11, 2, List.of(), 11, 0));
    assertThat(machine.applied()).last().isEqualTo("of 2");
  }

  @Test
  void an_old_leader_is_told_the_term_and_changes_nothing() {
    holds(1);
    log.vote(9, Optional.empty());
    RaftNode node = node();
    receive(node, "b.1", new Append(5, 0, 0, entries(5), 1, 7));
    assertThat(lastSent(AppendAnswer.class)).isEqualTo(new AppendAnswer(9, false, 2, 0));
    assertThat(node.leader()).isEmpty();
    assertThat(log.lastAppended()).isEqualTo(2);
  }

  @Test
  void a_new_leader_commits_old_entries_only_with_one_of_its_own() {
    holds(1, 1);
    RaftNode node = elected();
    assertThat(node.term()).isEqualTo(2);
    receive(node, "b.1", new AppendAnswer(2, true, 3, 0));
    receive(node, "c.1", new AppendAnswer(2, true, 3, 0));
    assertThat(log.commitIndex()).as("figure 8").isZero();
    receive(node, "b.1", new AppendAnswer(2, true, 4, 0));
    assertThat(log.commitIndex()).isEqualTo(4);
  }

  @Test
  void before_its_own_entry_a_leader_answers_nothing() {
    holds();
    RaftNode node = elected();
    FutureCallback<CommittedEntry> write = new FutureCallback<>();
    FutureCallback<Long> read = new FutureCallback<>();
    FutureCallback<CommittedEntry> change = new FutureCallback<>();
    node.propose(now, node.term(), new byte[] {1}, write);
    node.read(read);
    node.changeVoter(now, "b.1", false, change);
    assertThat(write).isCompletedExceptionally();
    assertThat(read).isCompletedExceptionally();
    assertThatThrownBy(() -> change.getNow(null))
        .hasCauseInstanceOf(MembershipRefusedException.class);
    assertThat(machine.leadership()).isEqualTo(new Leadership.NoLeader());
  }

  @Test
  void a_late_vote_of_an_earlier_round_elects_nobody() {
    holds();
    RaftNode node = node();
    node.onView(now, Set.of("b.1", "c.1"), false);
    pass(node, Duration.ofMillis(50));
    receive(node, "b.1", new VoteAnswer(1, 2, true, true, "", Optional.empty())); // into term 2
    pass(node, Duration.ofMillis(700)); // nobody voted: another pre-vote
    receive(node, "b.1", new VoteAnswer(2, 3, true, true, "", Optional.empty())); // into term 3
    receive(
        node,
        "c.1",
        new VoteAnswer(2, 2, true, false, "", Optional.empty())); // a late vote from term 2
    assertThat(node.leads()).isFalse();
    receive(node, "c.1", new VoteAnswer(3, 3, true, false, "", Optional.empty()));
    assertThat(node.leads()).isTrue();
  }

  @Test
  void a_vote_is_on_disk_before_it_is_given_and_holds_after_a_restart() {
    holds();
    RaftNode node = node();
    receive(node, "b.1", new VoteRequest(5, 1, 1, false));
    assertThat(lastSent(VoteAnswer.class))
        .isEqualTo(new VoteAnswer(5, 5, true, false, "", Optional.empty()));
    log = ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
    RaftNode again = node();
    receive(again, "c.1", new VoteRequest(5, 1, 1, false));
    assertThat(lastSent(VoteAnswer.class))
        .isEqualTo(new VoteAnswer(5, 5, false, false, "", Optional.empty()));
  }

  @Test
  void a_vote_that_cannot_be_written_is_not_given() {
    holds();
    RaftNode node = node();
    disk.fill();
    assertThatThrownBy(() -> receive(node, "b.1", new VoteRequest(5, 1, 1, false)))
        .isInstanceOf(LogFailedException.class);
    assertThat(sent).isEmpty();
  }

  @Test
  void who_hears_its_leader_gives_no_vote_and_keeps_its_term() {
    holds();
    RaftNode node = node();
    node.onView(now, Set.of("b.1", "c.1"), false);
    receive(node, "b.1", new Append(2, 1, 1, entries(2), 1, 0));
    receive(node, "c.1", new VoteRequest(3, 9, 9, true));
    receive(node, "c.1", new VoteRequest(3, 9, 9, false));
    assertThat(sent.stream().filter(VoteAnswer.class::isInstance).map(VoteAnswer.class::cast))
        .hasSize(2)
        .noneMatch(VoteAnswer::granted);
    assertThat(node.term()).isEqualTo(2);
    node.onView(now, Set.of("c.1"), false); // the leader is unreachable
    receive(node, "c.1", new VoteRequest(3, 9, 9, true));
    assertThat(lastSent(VoteAnswer.class).granted()).isTrue();
  }

  @Test
  void a_lone_learner_never_raises_a_term() {
    RaftNode node = node(List.of("b.1"), RaftTuning.DEFAULT);
    node.onView(now, Set.of(), false);
    pass(node, Duration.ofSeconds(10));
    node.onView(now, Set.of("x.1", "y.1", "z.1"), false);
    pass(node, Duration.ofSeconds(10));
    assertThat(node.term()).isZero();
    assertThat(sent).isEmpty();
  }

  @Test
  void one_that_votes_only_by_its_identity_file_answers_but_does_not_stand() {
    RaftNode node = node(List.of("a.1", "b.1"), RaftTuning.DEFAULT);
    node.onView(now, Set.of("b.1"), false);
    pass(node, Duration.ofSeconds(5));
    assertThat(sent).isEmpty();
    receive(node, "b.1", new VoteRequest(2, 1, 1, false));
    assertThat(lastSent(VoteAnswer.class).granted()).isTrue();
  }

  /** A clone of the member may be running, which only a JGroups view reveals (R15). */
  @Test
  void the_only_voter_leads_when_it_knows_who_is_there_and_not_before() {
    log.append(1, List.of(VoterHistory.entry(1, List.of("a.1"))));
    RaftNode node = node(List.of("a.1"), RaftTuning.DEFAULT);
    pass(node, Duration.ofSeconds(5));
    assertThat(node.leads()).isFalse();
    node.onView(now, Set.of(), true);
    pass(node, Duration.ofSeconds(5));
    assertThat(node.leads()).isFalse();
    node.onView(now, Set.of(), false);
    pass(node, Duration.ofSeconds(5));
    assertThat(node.leads()).isTrue();
  }

  @Test
  void a_raft_id_twice_in_the_view_means_no_leader() {
    holds();
    RaftNode node = leading();
    node.onView(now, Set.of("b.1", "c.1"), true);
    assertThat(node.leads()).isFalse();
    sent.clear();
    pass(node, Duration.ofSeconds(5));
    receive(node, "b.1", new VoteRequest(9, 9, 9, false));
    assertThat(sent).containsExactly(new VoteAnswer(9, 9, false, false, "", Optional.empty()));
  }

  @Test
  void a_raft_id_twice_in_the_view_also_ends_a_round_of_votes() {
    holds();
    RaftNode node = node();
    node.onView(now, Set.of("b.1", "c.1"), false);
    pass(node, Duration.ofMillis(50));
    receive(node, "b.1", new VoteAnswer(1, 2, true, true, "", Optional.empty())); // into term 2
    node.onView(now, Set.of("b.1", "c.1"), true);
    receive(node, "b.1", new VoteAnswer(2, 2, true, false, "", Optional.empty()));
    assertThat(node.leads()).isFalse();
  }

  @Test
  void who_lost_a_record_does_not_stand_and_votes_for_those_that_may_have_it() {
    holds(1, 1, 1);
    disk.flip("entries", -2);
    log = ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
    assertThat(log.lostRecord().orElseThrow().index()).isEqualTo(4);
    RaftNode node = node();
    node.onView(now, Set.of("b.1", "c.1"), false);
    pass(node, Duration.ofSeconds(3));
    assertThat(sent)
        .as("it only asks, and shows what it had")
        .isNotEmpty()
        .containsOnly(new VoteRequest(2, 1, 4, true));
    receive(node, "b.1", new VoteAnswer(1, 2, true, true, "", Optional.empty()));
    receive(node, "c.1", new VoteAnswer(1, 2, true, true, "", Optional.empty()));
    assertThat(node.term()).as("votes count for nothing").isEqualTo(1);
    receive(node, "b.1", new VoteRequest(2, 1, 3, false));
    assertThat(lastSent(VoteAnswer.class))
        .as("it ends before the record")
        .isEqualTo(
            new VoteAnswer(
                2, 2, false, false, log.lostRecord().orElseThrow().name(), Optional.empty()));
    receive(node, "c.1", new VoteRequest(2, 1, 4, false));
    assertThat(lastSent(VoteAnswer.class).granted()).isTrue();
    receive(node, "c.1", new Append(2, 3, 1, entries(1, 2), 5, 0));
    assertThat(log.lostRecord()).isEmpty();
  }

  /** That leader counts this member's acks until its own removal is committed (R21). */
  @Test
  void a_leader_that_removed_itself_may_still_have_committed_the_lost_record() {
    log.append(1, List.of(VoterHistory.entry(1, List.of("a.1", "b.1", "c.1", "d.1"))));
    log.append(2, List.of(VoterHistory.entry(1, THREE)));
    log.append(3, List.of(entry(1)));
    disk.flip("entries", -2);
    log = ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
    RaftNode node = node();
    node.onView(now, Set.of("b.1", "c.1", "d.1"), false);
    receive(node, "b.1", new VoteRequest(2, 1, 2, true));
    receive(node, "c.1", new VoteRequest(2, 1, 2, true));
    assertThat(log.lostRecord()).as("d may have it").isPresent();
    receive(node, "d.1", new VoteRequest(2, 1, 2, true));
    assertThat(log.lostRecord()).isEmpty();
  }

  @Test
  void an_old_snapshot_is_only_acknowledged() {
    holds(1, 1, 1, 1);
    log.commitIndex(4);
    RaftNode node = node();
    StoredSnapshot old = new StoredSnapshot(3, 1, THREE, "3\n".getBytes(StandardCharsets.UTF_8));
    receive(node, "b.1", new InstallSnapshot(1, old));
    assertThat(lastSent(AppendAnswer.class)).isEqualTo(new AppendAnswer(1, true, 4, 0));
    assertThat(machine.installs()).isZero();
    assertThat(log.lastAppended()).isEqualTo(5);
    StoredSnapshot next = new StoredSnapshot(9, 1, THREE, "9\n".getBytes(StandardCharsets.UTF_8));
    receive(node, "b.1", new InstallSnapshot(1, next));
    assertThat(lastSent(AppendAnswer.class)).isEqualTo(new AppendAnswer(1, true, 9, 0));
    assertThat(machine.appliedIndex()).isEqualTo(9);
    assertThat(log.lastAppended()).isEqualTo(9);
  }

  @Test
  void the_newest_configuration_counts_also_before_it_commits() {
    holds();
    RaftNode node = node();
    List<String> five = List.of("a.1", "b.1", "c.1", "d.1", "e.1");
    receive(node, "b.1", new Append(1, 1, 1, List.of(VoterHistory.entry(1, five)), 0, 0));
    assertThat(node.voters()).isEqualTo(five);
    receive(node, "c.1", new Append(2, 1, 1, entries(2), 0, 0));
    assertThat(node.voters()).as("the entry was cut").isEqualTo(THREE);
  }

  @Test
  void a_read_waits_for_a_round_that_was_sent_after_it() {
    holds();
    RaftNode node = leading();
    FutureCallback<Long> first = new FutureCallback<>();
    node.read(first);
    node.flush(now);
    long round = lastSent(Append.class).round();
    FutureCallback<Long> second = new FutureCallback<>();
    node.read(second);
    node.flush(now);
    receive(node, "c.1", new AppendAnswer(node.term(), true, 2, round - 1));
    assertThat(first).isNotDone();
    receive(node, "c.1", new AppendAnswer(node.term(), true, 2, round));
    assertThat(first).isCompletedWithValue(log.commitIndex());
    assertThat(second).as("came while that round was on its way").isNotDone();
    receive(node, "b.1", new AppendAnswer(node.term(), true, 2, round + 1));
    assertThat(second).isCompleted();
  }

  /** A released version echoes the read round of a late heartbeat from the leader's former term. */
  @Test
  void the_round_in_a_refusal_confirms_no_read() {
    holds();
    RaftNode node = leading();
    receive(node, "c.1", new AppendAnswer(node.term(), false, 1, 500));
    FutureCallback<Long> read = new FutureCallback<>();
    node.read(read);
    node.flush(now);
    assertThat(read).isNotDone();
  }

  @Test
  void a_read_of_an_earlier_term_of_the_same_leader_fails() {
    holds();
    RaftNode node = leading();
    FutureCallback<Long> read = new FutureCallback<>();
    node.read(node.term() - 1, read);
    assertThat(read).isCompletedExceptionally();
  }

  @Test
  void a_leader_that_hears_no_majority_steps_down_and_its_reads_fail() {
    holds();
    RaftNode node = leading();
    FutureCallback<Long> read = new FutureCallback<>();
    FutureCallback<CommittedEntry> write = new FutureCallback<>();
    node.read(read);
    node.propose(now, node.term(), new byte[] {1}, write);
    pass(node, Duration.ofMillis(1400));
    assertThat(node.leads()).isTrue();
    pass(node, Duration.ofMillis(300));
    assertThat(node.leads()).isFalse();
    assertThat(machine.leadership()).isEqualTo(new Leadership.NoLeader());
    assertThat(read).isCompletedExceptionally();
    assertThat(write).as("it is in the log").isNotDone();
    pass(node, Duration.ofSeconds(5));
    assertThatThrownBy(() -> write.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
  }

  /** Follower b responds slowly, as with a slow disk. Follower c always responds promptly. */
  @Test
  void one_slow_follower_gives_a_leader_no_longer_without_a_majority() {
    holds();
    RaftNode node = leading();
    bothAnswer(node, 1);
    pass(node, Duration.ofMillis(1_400));
    assertThat(node.leads()).isTrue();
    pass(node, Duration.ofMillis(300));
    assertThat(node.leads()).isFalse();
  }

  @Test
  void a_leader_whose_followers_are_all_slow_waits_for_them() {
    holds();
    RaftNode node = leading();
    bothAnswer(node, 12);
    pass(node, Duration.ofMillis(3_500));
    assertThat(node.leads()).isTrue();
    pass(node, Duration.ofMillis(300));
    assertThat(node.leads()).isFalse();
  }

  /** For about ten seconds, b acks every 1.2 s and c at the given interval. Both ack at the end. */
  private void bothAnswer(RaftNode node, int tenthsOfC) {
    for (int tenth = 1; tenth <= 96; tenth++) {
      pass(node, Duration.ofMillis(100));
      if (tenth % 12 == 0) {
        holdsAll(node, "b.1");
      }
      if (tenth % tenthsOfC == 0) {
        holdsAll(node, "c.1");
      }
    }
  }

  @Test
  void a_proposal_that_another_leader_replaced_is_known_not_to_be_done() {
    holds();
    RaftNode node = leading();
    FutureCallback<CommittedEntry> write = new FutureCallback<>();
    node.propose(now, node.term(), new byte[] {1}, write);
    node.flush(now);
    receive(
        node, "c.1", new Append(node.term() + 1, 2, node.term(), entries(node.term() + 1), 3, 0));
    assertThatThrownBy(() -> write.getNow(null)).hasCauseInstanceOf(NotLeaderException.class);
  }

  @Test
  void a_proposal_whose_index_the_same_leader_uses_again_is_answered() {
    holds();
    RaftNode node = leading();
    FutureCallback<CommittedEntry> last = new FutureCallback<>();
    node.propose(now, 2, new byte[] {1}, new FutureCallback<>());
    node.propose(now, 2, new byte[] {2}, new FutureCallback<>());
    node.propose(now, 2, new byte[] {3}, last);
    node.flush(now);
    receive(node, "c.1", new Append(3, 2, 2, entries(3), 2, 0));
    receive(node, "c.1", new RaftMessage.Resigned(3));
    pass(node, Duration.ofMillis(100));
    receive(node, "b.1", new VoteAnswer(3, 4, true, true, "", Optional.empty()));
    receive(node, "b.1", new VoteAnswer(4, 4, true, false, "", Optional.empty()));
    holdsAll(node, "b.1");
    node.propose(now, 4, new byte[] {4}, new FutureCallback<>());
    node.flush(now);
    assertThat(log.lastAppended()).isEqualTo(5);
    assertThat(last).isCompletedExceptionally();
  }

  @Test
  void a_higher_term_ends_leadership_and_the_member_stands_again() {
    holds();
    RaftNode node = leading();
    receive(node, "c.1", new AppendAnswer(30, false, 0, 0));
    assertThat(node.leads()).isFalse();
    assertThat(node.term()).isEqualTo(30);
    pass(node, Duration.ofMillis(50));
    assertThat(lastSent(VoteRequest.class).term()).isEqualTo(31);
  }

  @Test
  void catching_up_has_at_most_four_megabytes_on_its_way() {
    holds();
    RaftNode node = leading();
    for (int i = 0; i < 20; i++) {
      node.propose(now, node.term(), new byte[1 << 20], new FutureCallback<>());
    }
    sent.clear();
    node.flush(now);
    receive(node, "c.1", new AppendAnswer(node.term(), false, 1, 0));
    pass(node, Duration.ofMillis(1000));
    assertThat(sent.stream().filter(Append.class::isInstance).map(Append.class::cast))
        .allMatch(a -> a.entries().stream().mapToLong(LogEntry::length).sum() <= WINDOW);
    long bytes =
        sent.stream()
            .filter(Append.class::isInstance)
            .flatMap(m -> ((Append) m).entries().stream())
            .mapToLong(LogEntry::length)
            .sum();
    assertThat(bytes).as("two members, two rounds of repeating").isLessThan(6 * WINDOW);
  }

  @Test
  void a_snapshot_is_not_repeated_within_five_seconds() {
    holds();
    RaftNode node = leading();
    startsAtASnapshot(node, 20);
    for (int i = 0; i < 40; i++) {
      holdsAll(node, "b.1");
      receive(node, "c.1", new AppendAnswer(node.term(), false, 0, 0));
      pass(node, Duration.ofMillis(100));
    }
    assertThat(sent.stream().filter(InstallSnapshot.class::isInstance)).hasSize(1);
  }

  /** Replicates entries to b and compacts the log, so that c needs the snapshot. */
  private void startsAtASnapshot(RaftNode node, int entries) {
    for (int i = 0; i < entries; i++) {
      node.propose(now, node.term(), new byte[] {1}, new FutureCallback<>());
    }
    node.flush(now);
    holdsAll(node, "b.1");
    node.snapshot(() -> {});
    later.forEach(Runnable::run);
    StoredSnapshot made = log.snapshot().orElseThrow();
    log.stage(made);
    log.compact(made, made.index());
    sent.clear();
  }

  private void holdsAll(RaftNode node, String member) {
    receive(node, member, new AppendAnswer(node.term(), true, log.lastAppended(), 0));
  }

  /** Runs for a minute in which c does not respond. */
  private void onlyBAnswers(RaftNode node) {
    for (int i = 0; i < 600; i++) {
      holdsAll(node, "b.1");
      pass(node, Duration.ofMillis(100));
    }
  }

  /** Messages sent on a dead connection pile up in the send queue. */
  @Test
  void who_says_nothing_is_sent_signs_of_life_only() {
    holds();
    RaftNode node = leading();
    node.propose(now, node.term(), new byte[1 << 20], new FutureCallback<>());
    sent.clear();
    onlyBAnswers(node);
    assertThat(sendings()).as("one to b, and once more to c").isEqualTo(2);
    assertThat(sent).hasSizeGreaterThan(600);

    sent.clear();
    receive(node, "c.1", new AppendAnswer(node.term(), true, 1, 0));
    pass(node, Duration.ofMillis(1000));
    assertThat(sendings()).as("c is back").isPositive();
  }

  @Test
  void a_lost_append_is_repeated_while_reads_keep_sending_heartbeats() {
    holds();
    RaftNode node = leading();
    node.propose(now, node.term(), new byte[1], new FutureCallback<>());
    node.flush(now);
    sent.clear();
    for (int i = 0; i < 40; i++) {
      node.read(new FutureCallback<>());
      node.flush(now);
      long round = lastSent(Append.class).round();
      receive(node, "b.1", new AppendAnswer(node.term(), true, log.lastAppended(), round));
      receive(node, "c.1", new AppendAnswer(node.term(), true, 0, round));
      pass(node, Duration.ofMillis(50));
    }
    assertThat(sendings()).as("appends to c, which answers heartbeats only").isPositive();
  }

  private long sendings() {
    return sent.stream().filter(m -> m instanceof Append a && !a.entries().isEmpty()).count();
  }

  @Test
  void who_says_nothing_is_sent_one_snapshot() {
    holds();
    RaftNode node = leading();
    startsAtASnapshot(node, 1);
    receive(node, "c.1", new AppendAnswer(node.term(), false, 0, 0));
    onlyBAnswers(node);
    assertThat(sent.stream().filter(InstallSnapshot.class::isInstance)).hasSize(1);
  }

  @Test
  void a_full_disk_acknowledges_nothing() {
    holds();
    RaftNode node = node();
    disk.fill();
    assertThatThrownBy(() -> receive(node, "b.1", new Append(1, 1, 1, entries(1), 0, 0)))
        .isInstanceOf(LogFailedException.class);
    assertThat(sent).isEmpty();
  }

  @Test
  void who_becomes_reachable_by_its_vote_does_not_end_the_round() {
    holds();
    RaftNode node = node();
    node.onView(now, Set.of(), false);
    pass(node, Duration.ofMillis(100));
    receive(node, "b.1", new VoteAnswer(1, 2, true, true, "", Optional.empty()));
    pass(node, Duration.ofMillis(100));
    receive(node, "b.1", new VoteAnswer(2, 2, true, false, "", Optional.empty()));
    assertThat(node.leads()).isTrue();
  }

  @Test
  void nor_does_who_becomes_reachable_while_votes_are_on_their_way() {
    holds();
    RaftNode node = node();
    node.onView(now, Set.of("b.1"), false);
    pass(node, Duration.ofMillis(50));
    receive(node, "b.1", new VoteAnswer(1, 2, true, true, "", Optional.empty())); // into term 2
    receive(node, "c.1", new VoteAnswer(1, 2, true, true, "", Optional.empty()));
    pass(node, Duration.ofMillis(50));
    receive(node, "b.1", new VoteAnswer(2, 2, true, false, "", Optional.empty()));
    assertThat(node.leads()).isTrue();
  }

  @Test
  void one_slow_follower_does_not_make_its_leader_patient() {
    holds();
    RaftNode node = leading();
    for (int i = 0; i < 100; i++) {
      pass(node, Duration.ofMillis(150));
      receive(node, "b.1", new AppendAnswer(node.term(), true, log.lastAppended(), 0));
      if (i % 8 == 0) {
        receive(node, "c.1", new AppendAnswer(node.term(), true, log.lastAppended(), 0));
      }
    }
    assertThat(node.status(Optional.empty()).silenceLimit())
        .isEqualTo(RaftTuning.DEFAULT.leaderTimeout());
  }
}
