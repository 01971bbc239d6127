package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.raft.SimulatedGroup.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Raft threads that pause, and slow disks: a busy leader stays, and one that makes no progress is
 * replaced. All times are virtual.
 */
class BusyMembersTest {
  private static final List<String> TWO = List.of("a.1", "b.1");
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");
  private static final int SEEDS = 6;

  private SimulatedGroup group;
  private Member leader;
  private long term;

  private void forSeeds(List<String> ids, Runnable scenario) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      String founder = ids.get(seed % ids.size());
      group = new SimulatedGroup(seed, RaftTuning.DEFAULT, ids, List.of(founder));
      leader = group.members.get(founder);
      run(1_000);
      for (String id : ids) {
        group.change(leader, id, true);
        run(500 + group.random.nextInt(150));
      }
      assertThat(leader.node.voters()).hasSameSizeAs(ids);
      term = leader.node.term();
      try {
        scenario.run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage() + group, e);
      }
    }
  }

  private void run(long millis) {
    group.run(Duration.ofMillis(millis));
  }

  private List<Member> followers() {
    return group.all().stream().filter(member -> member != leader).toList();
  }

  private void assertSameTerm() {
    assertThat(leader.leadership).isEqualTo(new Leadership.Leading(term));
  }

  @Test
  void a_leader_does_not_blame_its_follower_for_its_own_pause() {
    forSeeds(
        TWO,
        () -> {
          group.pause(leader, 1_600 + group.random.nextLong(5_000));
          run(10_000);
          assertSameTerm();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_stall_of_all_disks_at_once_ends_no_term(boolean outOfViews) {
    forSeeds(
        THREE,
        () -> {
          if (outOfViews) {
            group.hide("a.1", "b.1", "c.1");
            run(10_000);
            leader = group.leader().orElseThrow();
            term = leader.node.term();
          }
          group.all().forEach(member -> member.fsyncMillis = 3_000 + group.random.nextLong(300));
          group.write(leader);
          run(10_000);
          assertSameTerm();
          assertThat(group.acknowledged).hasSize(1);
        });
  }

  @Test
  void a_follower_does_not_blame_its_leader_for_its_own_pause() {
    forSeeds(
        THREE,
        () -> {
          Member follower = followers().getFirst();
          group.onTheWire((_, _, message) -> {
            assertThat(message).isNotInstanceOf(RaftMessage.VoteRequest.class);
            return Optional.of(message);
          });
          group.pause(follower, 3_000);
          run(5_000);
        });
  }

  /** Always pauses the current leader, since the load moves with the leadership. */
  @Test
  void followers_learn_from_pauses_that_cost_a_term() {
    forSeeds(THREE, () -> assertLearned(() -> group.leader().orElseThrow()));
  }

  /** The failure detection of JGroups takes a member that pauses out of the view. */
  @Test
  void a_pause_counts_even_if_it_ends_the_view() {
    forSeeds(
        TWO,
        () -> {
          Member second = followers().getFirst();
          for (int pause = 0; pause < 3; pause++) {
            group.pause(second, 2_500);
            run(1_500);
            group.hide(second.id);
            run(1_000);
            group.heal();
            run(4_000);
          }
          assertThat(leader.node.status(Optional.empty()).silenceLimit())
              .isGreaterThan(Duration.ofMillis(2_500));
        });
  }

  @Test
  void a_leader_learns_from_pauses_that_cost_it_the_quorum() {
    forSeeds(TWO, () -> assertLearned(() -> followers().getFirst()));
  }

  private void assertLearned(Supplier<Member> busy) {
    for (int pause = 1; pause <= 10; pause++) {
      group.pause(busy.get(), 2_500);
      run(7_000);
      if (pause == 3) {
        leader = group.leader().orElseThrow();
        term = leader.node.term();
      }
    }
    assertSameTerm();
  }

  @Test
  void a_slow_commit_has_an_outcome_while_the_term_lasts() {
    forSeeds(
        THREE,
        () -> {
          group.pauseMillis = 3_000;
          followers().forEach(member -> member.fsyncMillis = 7_000);
          run(100);
          group.write(leader);
          run(10_000);
          assertSameTerm();
          assertThat(group.unknown).isEmpty();
          assertThat(group.acknowledged).hasSize(1);
        });
  }

  @Test
  void a_write_that_never_commits_is_answered_when_the_term_ends() {
    forSeeds(
        THREE,
        () -> {
          loseEntriesOf(leader);
          group.write(leader);
          run(15_000);
          group.resign(leader); // as the control plane does
          run(100);
          assertThat(group.unknown).hasSize(1);

          run(5_000);
          assertThat(followers()).as("its longer log does not win").anyMatch(Member::leads);
        });
  }

  /** Drops the sender's log entries. Its heartbeats and votes still arrive. */
  private void loseEntriesOf(Member sender) {
    group.onTheWire((from, _, message) ->
        from.equals(sender.id)
                && message instanceof RaftMessage.Append append
                && !append.entries().isEmpty()
            ? Optional.empty()
            : Optional.of(message));
  }

  @Test
  void a_leader_whose_first_entry_never_commits_is_replaced() {
    forSeeds(
        THREE,
        () -> {
          Member next = followers().getFirst();
          loseEntriesOf(next);
          group.resign(leader);
          run(3_000);
          assertThat(next.node.leads()).isTrue();
          assertThat(group.leader()).isEmpty();
          run(20_000);
          assertThat(group.leader()).isPresent();
        });
  }

  /** The disks get slower step by step, so that the timeouts keep up. */
  private void slowDown(List<Member> members, long fsyncMillis) {
    for (long step : List.of(1_000L, 2_500L)) {
      members.forEach(member -> member.fsyncMillis = step);
      writeOneByOne(4);
    }
    assertSameTerm();
    members.forEach(member -> member.fsyncMillis = fsyncMillis);
  }

  private void writeOneByOne(int writes) {
    for (int i = 0; i < writes; i++) {
      int before = group.acknowledged.size();
      group.write(leader);
      for (int wait = 0; wait < 200 && group.acknowledged.size() == before; wait++) {
        run(100);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {5_200, 7_000})
  void a_leader_whose_disk_alone_gets_too_slow_for_clients_is_replaced(long fsyncMillis) {
    forSeeds(
        THREE,
        () -> {
          slowDown(List.of(leader), fsyncMillis);
          writeOneByOne(4);
          assertThat(followers()).anyMatch(Member::leads);
        });
  }

  @Test
  void a_leader_stays_if_all_disks_get_as_slow() {
    forSeeds(
        THREE,
        () -> {
          slowDown(group.all(), 7_000);
          writeOneByOne(8);
          assertSameTerm();
        });
  }

  @Test
  void a_leader_stays_if_it_commits_quickly_between_long_pauses() {
    forSeeds(
        THREE,
        () -> {
          slowDown(List.of(leader), 0);
          for (int pause = 0; pause < 8; pause++) {
            group.pause(leader, 6_000);
            writeOneByOne(3);
            run(300);
          }
          assertSameTerm();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void restarts_are_no_pauses_and_lengthen_no_timeout(int voters) {
    forSeeds(
        THREE.subList(0, voters),
        () -> {
          for (int restart = 0; restart < 5; restart++) {
            leader = group.leader().orElseThrow();
            Member restarted = voters == 2 ? followers().getFirst() : leader;
            group.crash(restarted);
            run(2_500);
            group.start(restarted);
            run(2_500);
            assertThat(group.all())
                .extracting(m -> m.node.status(Optional.empty()).silenceLimit())
                .containsOnly(RaftTuning.DEFAULT.leaderTimeout());
          }
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {200, 500, 800})
  void r22_a_new_second_voter_with_a_slow_disk_does_not_take_the_office(long fsyncMillis) {
    forSeeds(
        TWO,
        () -> {
          Member second = followers().getFirst();
          group.slowest = 1; // in order, as on a connection
          second.fsyncMillis = fsyncMillis;
          leader.fsyncMillis = group.random.nextLong(fsyncMillis);
          group.pause(second, 1_700 + group.random.nextLong(2_000));
          run(20_000);
          assertThat(leader.leads()).as("the founder leads").isTrue();
          assertThat(leader.node.term()).as("after one election").isEqualTo(term + 1);
        });
  }

  @Test
  void term_and_vote_are_one_write() {
    forSeeds(
        TWO,
        () -> {
          Member second = followers().getFirst();
          group.isolate(leader);
          run(3_000);
          long before = second.disk.forces();
          RaftMessage request =
              new RaftMessage.VoteRequest(term + 1, term, second.log.lastAppended(), false);
          group.inOneRun(second, () -> second.node.receive(group.now, leader.id, request));
          assertThat(second.log.vote()).contains(leader.id);
          assertThat(second.disk.forces() - before).isOne();
        });
  }

  enum Fault {
    KILLED(800, test -> test.group.crash(test.leader)),
    FROZEN(2_000, test -> test.group.pause(test.leader, 60_000)),
    DISK_HANGS(2_000, test -> test.leader.fsyncMillis = 60_000),
    DISK_CRAWLS(2_000, test -> test.leader.fsyncMillis = 3_000),
    CUT_OFF(2_000, test -> test.followers().forEach(f -> test.group.cut(f.id, test.leader.id))),
    DEAF(3_500, BusyMembersTest::deafen),
    DEAF_AND_SLOW(
        8_000,
        test -> {
          test.deafen();
          test.leader.fsyncMillis = 1_000;
        });

    final long replacedWithin;
    final Consumer<BusyMembersTest> strike;

    Fault(long replacedWithin, Consumer<BusyMembersTest> strike) {
      this.replacedWithin = replacedWithin;
      this.strike = strike;
    }
  }

  private void deafen() {
    followers().forEach(follower -> group.cutOneWay(follower.id, leader.id));
  }

  @ParameterizedTest
  @EnumSource
  void a_half_alive_leader_is_replaced(Fault fault) {
    List<Long> afterSplitVotes = new ArrayList<>();
    forSeeds(
        THREE,
        () -> {
          long took = failover(fault);
          if (fault == Fault.KILLED && group.leader().orElseThrow().node.term() > term + 1) {
            afterSplitVotes.add(took);
          } else {
            assertThat(took).isLessThan(fault.replacedWithin);
          }
        });
    // Three kills in a hundred split the vote, which costs another round.
    assertThat(afterSplitVotes)
        .hasSizeLessThan(2)
        .allMatch(took -> took < 2 * fault.replacedWithin);
  }

  /** The time until another member has acknowledged a write. */
  private long failover(Fault fault) {
    long began = group.now;
    fault.strike.accept(this);
    while (group.now - began < 60_000
        && (group.acknowledged.isEmpty() || followers().stream().noneMatch(Member::leads))) {
      group.all().stream().filter(m -> m.pausedUntil <= group.now).forEach(group::write);
      if (followers().stream().noneMatch(Member::leads)) {
        group.acknowledged.clear();
      }
      run(20);
    }
    return group.now - began;
  }

  @Test
  void a_leader_that_was_replaced_in_its_pause_answers_nothing_and_is_not_informed() {
    forSeeds(
        THREE,
        () -> {
          long pausedAt = group.now;
          failover(Fault.FROZEN);
          followers().forEach(follower -> group.cut(follower.id, leader.id));
          run(leader.pausedUntil - group.now + 1);
          int acknowledged = group.acknowledged.size();
          group.read(leader);
          group.write(leader);
          run(2_000);
          assertThat(leader.leads()).isFalse();
          assertThat(group.counts).doesNotContainKey("read");
          assertThat(group.acknowledged).hasSize(acknowledged);
          assertThat(leader.node.status(Optional.empty()).caughtUpAt().orElse(0))
              .isLessThanOrEqualTo(pausedAt);
        });
  }
}
