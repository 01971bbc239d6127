package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.LogFailedException;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.adapter.raft.disk.Tears;
import dev.waggle.manager.core.raft.RaftMessage.Append;
import dev.waggle.manager.core.raft.RaftMessage.InstallSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Runs a scenario for each Raft rule. The group must keep Raft's guarantees with all rules, and
 * violate them with that rule disabled. Each scenario runs with several seeds, since random delays
 * decide races.
 */
class RaftScenarioTest {
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");
  private static final List<String> FIVE = List.of("a.1", "b.1", "c.1", "d.1", "e.1");
  private static final int SEEDS = 20;

  private static void needs(WithoutRule without, ObjIntConsumer<RaftRules> scenario) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      scenario.accept(RaftRules.ALL, seed);
    }
    assertThatThrownBy(
            () -> {
              for (int seed = 1; seed <= SEEDS; seed++) {
                scenario.accept(without.rules, seed);
              }
            })
        .as("without %s", without)
        .isInstanceOf(AssertionError.class);
  }

  private static SimulatedGroup prepared(RaftRules rules, int seed, List<String> ids) {
    return new SimulatedGroup(seed, RaftTuning.DEFAULT, rules, ids, ids);
  }

  private static String otherThan(String id) {
    return THREE.stream().filter(other -> !other.equals(id)).findFirst().orElseThrow();
  }

  private static void start(SimulatedGroup group, String... ids) {
    for (String id : ids) {
      group.start(group.members.get(id));
    }
  }

  private static void run(SimulatedGroup group, long millis) {
    group.run(Duration.ofMillis(millis));
  }

  /** Writes until {@code more} additional writes are acknowledged. */
  private static void write(SimulatedGroup group, int more) {
    int enough = group.acknowledged.size() + more;
    for (int i = 0; i < 2_000 && group.acknowledged.size() < enough; i++) {
      group.all().forEach(group::write);
      run(group, 10);
    }
    assertThat(group.acknowledged.size())
        .as("acknowledged%s", group)
        .isGreaterThanOrEqualTo(enough);
  }

  private static void healAndAgree(SimulatedGroup group) {
    group.heal();
    group.members.values().stream().filter(m -> !m.up).forEach(group::start);
    run(group, 8_000);
    write(group, 1);
    run(group, 3_000);
    group.checkAgreement();
  }

  /** Heartbeats arrive, and entries do not. */
  @Test
  void r1_a_divergent_tail_is_never_counted_as_an_acknowledgement() {
    needs(
        WithoutRule.R1,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          group.preload("a.1", 1, 1, 1, 1, 1, 1, 1, 1, 1, 2);
          group.preload("b.1", 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
          group.onTheWire((_, _, message) ->
              message instanceof Append append && !append.entries().isEmpty()
                  ? Optional.empty()
                  : Optional.of(message));
          start(group, "a.1", "b.1");
          run(group, 3_000);
          group.onTheWire((_, _, message) -> Optional.of(message));
          healAndAgree(group);
        });
  }

  /** Figure 8 of the paper: entry 2 of term 2 is on a majority, and overwritten all the same. */
  @Test
  void r2_an_entry_of_an_older_term_is_not_committed_by_counting() {
    needs(
        WithoutRule.R2,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, FIVE);
          group.preload("a.1", 2);
          group.preload("b.1", 2);
          group.preload("e.1", 3);
          List.of("c.1", "d.1").forEach(id -> group.votes(id, 3, "e.1"));
          group.onTheWire((from, _, message) ->
              from.equals("a.1") && message instanceof Append append
                  ? Optional.of(withoutItsOwn(append))
                  : Optional.of(message));
          start(group, "a.1", "c.1", "d.1");
          run(group, 1_200);
          start(group, "b.1");
          run(group, 2_000);
          assertThat(group.members.get("a.1").node.leads()).as("a in term 4").isTrue();
          group.crash(group.members.get("a.1"));
          group.crash(group.members.get("b.1"));
          group.onTheWire((_, _, message) -> Optional.of(message));
          start(group, "e.1");
          run(group, 5_000);
          healAndAgree(group);
        });
  }

  /** Drops the entries of the leader's own term from the message, and keeps older ones. */
  private static RaftMessage withoutItsOwn(Append append) {
    List<LogEntry> old =
        append.entries().stream().filter(entry -> entry.term() < append.term()).toList();
    return new Append(
        append.term(), append.prevIndex(), append.prevTerm(), old, append.commit(), append.round());
  }

  @Test
  void r3_whoever_lacks_committed_entries_is_not_elected() {
    needs(
        WithoutRule.R3,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          group.isolate(group.members.get("a.1"));
          run(group, 3_000);
          write(group, 5);
          group.crash(group.leader().orElseThrow());
          group.heal();
          run(group, 5_000);
          healAndAgree(group);
        });
  }

  @Test
  void r4_late_votes_elect_nobody() {
    needs(
        WithoutRule.R4,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, FIVE);
          group.slowest = 1_500;
          start(group, FIVE.toArray(String[]::new));
          for (int i = 0; i < 20; i++) {
            run(group, 1_500);
            group.leader().ifPresent(leader -> group.resign(leader));
          }
          group.slowest = 20;
          healAndAgree(group);
        });
  }

  /** Tests the durability part of R5: a disk that loses votes allows two leaders. */
  @Test
  void r5_a_vote_is_on_the_disk_before_it_is_given() {
    assertThat(votesKeptBy(false)).as("a disk that keeps what it was told to").isTrue();
    assertThat(votesKeptBy(true)).as("one that forgets its last forced bytes").isFalse();
  }

  private static boolean votesKeptBy(boolean forgetful) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      SimulatedGroup group = prepared(RaftRules.ALL, seed, THREE);
      if (forgetful) {
        group.members.values().forEach(m -> m.disk.forgets("meta"));
      }
      try {
        start(group, "a.1", "b.1", "c.1");
        for (int i = 0; i < 6; i++) {
          run(group, 40 + group.random.nextInt(400));
          SimulatedGroup.Member victim = group.any();
          group.crash(victim);
          group.start(victim);
        }
        healAndAgree(group);
      } catch (AssertionError | RaftStartException _) {
        return false;
      }
    }
    return true;
  }

  /** Within one batch of events, a write arrives and the leader resigns and is re-elected. */
  @Test
  void r6_what_was_proposed_in_a_term_is_not_appended_in_the_next() {
    needs(
        WithoutRule.R6,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, List.of("a.1"));
          start(group, "a.1");
          write(group, 1 + seed);
          SimulatedGroup.Member a = group.members.get("a.1");
          long term = a.node.term();
          group.inOneRun(
              a,
              () -> {
                group.write(a);
                a.node.resign(group.now);
                a.node.tick(group.now);
              });
          assertThat(a.node.term()).as("the next leadership").isGreaterThan(term);
          assertThat(group.refused).as("what the leader before was asked").hasSize(1);
          healAndAgree(group);
        });
  }

  /** The library labels a snapshot with the commit index of the moment when it is sent. */
  @Test
  void r8_a_snapshot_tells_its_own_index() {
    snapshotThatTells(false);
    assertThatThrownBy(() -> snapshotThatTells(true)).isInstanceOf(AssertionError.class);
  }

  private static void snapshotThatTells(boolean anotherIndex) {
    SimulatedGroup group =
        new SimulatedGroup(
            1,
            RaftTuning.DEFAULT.withSnapshotEntries(20).withSlowFollowerEntries(0),
            RaftRules.ALL,
            THREE,
            THREE);
    start(group, "a.1", "b.1");
    write(group, 50);
    if (anotherIndex) {
      group.onTheWire((from, _, message) ->
          Optional.of(
              message instanceof InstallSnapshot m
                  ? new InstallSnapshot(
                      m.term(),
                      new StoredSnapshot(
                          group.members.get(from).log.commitIndex(),
                          m.snapshot().term(),
                          m.snapshot().voters(),
                          m.snapshot().state()))
                  : message));
    }
    start(group, "c.1");
    for (int i = 0; i < 100; i++) {
      write(group, 1);
    }
    assertThat(group.members.get("c.1").installs).isPositive();
    healAndAgree(group);
  }

  /** After a power cut no member knows that the five-voter list is committed. It still applies. */
  @Test
  void r9_the_newest_configuration_counts_although_nobody_knows_that_it_is_committed() {
    needs(
        WithoutRule.R9,
        (rules, seed) -> {
          SimulatedGroup group =
              new SimulatedGroup(seed, RaftTuning.DEFAULT, RaftRules.ALL, FIVE, THREE);
          for (String id : FIVE) {
            if (!THREE.contains(id)) {
              group.preload(id, 1, THREE);
            }
            group.commits(id, 1);
            group.preload(id, 1, FIVE);
          }
          start(group, "c.1", "d.1", "e.1");
          write(group, 5);
          group.members.values().forEach(group::crash);
          group.rules(rules);
          start(group, "a.1", "b.1");
          run(group, 5_000);
          healAndAgree(group);
        });
  }

  /** The known single-server change bug: two leaders' changes can have disjoint majorities. */
  @Test
  void r10_a_new_leader_changes_nothing_before_its_own_entry_is_committed() {
    needs(
        WithoutRule.R10,
        (rules, seed) -> {
          SimulatedGroup group =
              new SimulatedGroup(
                  seed, RaftTuning.DEFAULT, rules, FIVE, List.of("a.1", "b.1", "c.1", "d.1"));
          List.of("b.1", "c.1", "d.1").forEach(id -> group.votes(id, 2, "a.1"));
          group.preload("a.1", 2, FIVE);
          group.preload("e.1", 1, List.of("a.1", "b.1", "c.1", "d.1"));
          group.preload("e.1", 2, FIVE);
          start(group, "b.1", "c.1", "d.1");
          group.loseAppendsTo("d.1");
          for (int i = 0; i < 100; i++) {
            run(group, 20);
            group.members.values().stream()
                .filter(m -> m.up && m.node.leads()) // elected; nothing of its term is committed
                .forEach(m -> group.change(m, "a.1", false));
          }
          group.members.values().stream().filter(m -> !m.id.equals("d.1")).forEach(group::crash);
          start(group, "a.1", "e.1");
          group.onTheWire((_, _, message) -> Optional.of(message));
          run(group, 5_000);
          healAndAgree(group);
        });
  }

  /** The leader's links to all followers are cut, but the JGroups view does not change. */
  @Test
  void r12_a_voter_that_hears_no_leader_looks_for_another() {
    needs(
        WithoutRule.R12_FOLLOWER,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          silence(group, group.leader().orElseThrow().id);
          run(group, 5_000);
          write(group, 1);
        });
  }

  private static void silence(SimulatedGroup group, String leader) {
    THREE.stream().filter(id -> !id.equals(leader)).forEach(id -> group.cut(leader, id));
  }

  @Test
  void r12_a_leader_that_nobody_answers_stops_leading() {
    needs(
        WithoutRule.R12_LEADER,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          SimulatedGroup.Member leader = group.leader().orElseThrow();
          silence(group, leader.id);
          run(group, 5_000);
          assertThat(leader.leads()).isFalse();
        });
  }

  /** A member that is cut off from the leader only must not keep deposing it. */
  @Test
  void r12_who_hears_its_leader_keeps_it() {
    needs(
        WithoutRule.R12_VOTER,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          SimulatedGroup.Member leader = group.leader().orElseThrow();
          String other = otherThan(leader.id);
          long term = leader.node.term();
          group.cut(leader.id, other);
          run(group, 4_000);
          assertThat(leader.node.term()).as("nobody was thrown out").isEqualTo(term);
          assertThat(leader.leads()).isTrue();
        });
  }

  @Test
  void r13_a_leader_that_was_replaced_unknowingly_answers_no_read() {
    needs(
        WithoutRule.R13,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          SimulatedGroup.Member old = group.leader().orElseThrow();
          group.isolate(old);
          for (int i = 0; i < 300; i++) {
            run(group, 10);
            group.members.values().stream().filter(m -> m != old).forEach(group::write);
            group.read(old);
          }
          assertThat(group.acknowledged).hasSizeGreaterThan(5);
        });
  }

  /** a and b hold an acknowledged entry; b's copy is unreadable after a power cut. */
  @Test
  void r14_whoever_lost_a_record_is_not_elected_without_it() {
    needs(
        WithoutRule.R14_STANDS,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1");
          write(group, 3);
          group.crash(group.members.get("a.1"));
          group.crash(group.members.get("b.1"));
          loseLastRecord(group.members.get("b.1"));
          start(group, "b.1", "c.1");
          run(group, 5_000);
          assertThat(group.leader()).as("b and c do not know what was acknowledged").isEmpty();
          start(group, "a.1");
          healAndAgree(group);
        });
  }

  /** As above, but the third member lacks only the lost record, so both logs look equal. */
  @Test
  void r14_whoever_lost_a_record_elects_nobody_who_lacks_it() {
    needs(
        WithoutRule.R14_VOTES,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 3);
          run(group, 1_000);
          String leader = group.leader().orElseThrow().id;
          String loser = otherThan(leader);
          String third =
              THREE.stream().filter(id -> !List.of(leader, loser).contains(id)).findFirst().get();
          group.crash(group.members.get(third));
          writeOne(group);
          group.crash(group.members.get(leader));
          group.crash(group.members.get(loser));
          loseLastRecord(group.members.get(loser));
          start(group, third, loser);
          run(group, 5_000);
          assertThat(group.leader()).as("two do not know what was acknowledged").isEmpty();
          start(group, leader);
          run(group, 5_000);
          assertThat(group.leader()).as("with the vote of the one that lost it").isPresent();
          healAndAgree(group);
        });
  }

  private static void loseLastRecord(SimulatedGroup.Member member) {
    member.disk.powerBack();
    member.disk.flip("entries", -2);
  }

  private static void writeOne(SimulatedGroup group) {
    int before = group.acknowledged.size();
    group.write(group.leader().orElseThrow());
    run(group, 300);
    assertThat(group.acknowledged).hasSize(before + 1);
  }

  /** The clone inherits the original's votes, and acks entries that only the clone has. */
  @Test
  void r15_a_disk_that_runs_twice_elects_nobody_and_loses_nothing() {
    needs(WithoutRule.R15, (rules, seed) -> runsTwice(rules, seed, THREE));
  }

  @Test
  void r15_nor_does_the_disk_of_the_only_voter() {
    needs(WithoutRule.R15, (rules, seed) -> runsTwice(rules, seed, List.of("a.1")));
  }

  private static void runsTwice(RaftRules rules, int seed, List<String> ids) {
    SimulatedGroup group = prepared(rules, seed, ids);
    start(group, ids.toArray(String[]::new));
    write(group, 3);
    SimulatedGroup.Member twice = group.members.get(ids.get(seed % ids.size()));
    group.runCopyOf(twice);
    run(group, 500); // all have the view
    int before = group.acknowledged.size();
    for (int i = 0; i < 300; i++) {
      run(group, 10);
      group.all().forEach(group::write);
    }
    assertThat(group.leader()).as("while the raft id is there twice").isEmpty();
    assertThat(group.acknowledged).hasSize(before);
    group.stopCopiesOf(twice.raftId);
    healAndAgree(group);
  }

  /** A follower's disk is restored from an older copy, and the leader must catch it up. */
  @Test
  void an_older_disk_is_brought_up_to_date_while_a_leader_lives() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      SimulatedGroup group = prepared(RaftRules.ALL, seed, THREE);
      start(group, "a.1", "b.1", "c.1");
      write(group, 3);
      SimulatedGroup.Member victim =
          group.members.values().stream().filter(m -> !m.leads()).findFirst().orElseThrow();
      SimulatedDisk backup = victim.disk.copy();
      write(group, 20);
      group.crash(victim);
      group.putBack(victim, backup);
      group.start(victim);
      write(group, 20);
      healAndAgree(group);
    }
  }

  /** A coordinator that is cut off from a member takes it out of the others' views, too. */
  @Test
  void r17_a_voter_that_no_view_shows_follows_whoever_reaches_it() {
    needs(
        WithoutRule.R17,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          group.hide("a.1");
          run(group, 5_000);
          write(group, 3);
          run(group, 3_000);
          group.checkAgreement();
          healAndAgree(group);
        });
  }

  /** The link between the leader and one member is cut, while a third member reaches both. */
  @Test
  void r18_a_leader_makes_room_for_one_that_everybody_hears() {
    needs(
        WithoutRule.R18,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          String leader = group.leader().orElseThrow().id;
          String other = otherThan(leader);
          group.cut(leader, other);
          run(group, 15_000);
          long term = group.leader().orElseThrow().node.term();
          write(group, 3);
          run(group, 20_000);
          group.checkAgreement();
          assertThat(group.leader().orElseThrow().node.term()).as("one change").isEqualTo(term);
          healAndAgree(group);
        });
  }

  /** After each start the member requests votes, just like one cut off from the leader. */
  @Test
  void r18_a_manager_that_starts_again_and_again_deposes_nobody() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      SimulatedGroup group = prepared(RaftRules.ALL, seed, THREE);
      start(group, "a.1", "b.1", "c.1");
      write(group, 1);
      SimulatedGroup.Member restarted =
          group.members.get(otherThan(group.leader().orElseThrow().id));
      long term = highestTerm(group);
      for (int i = 0; i < 5; i++) {
        group.crash(restarted);
        run(group, 6_000);
        group.start(restarted);
        run(group, 2_000);
      }
      assertThat(highestTerm(group)).as("seed %d", seed).isEqualTo(term);
    }
  }

  /** This happens when one of three members fails before the view shows another one's return. */
  @Test
  void r19_two_that_no_view_shows_each_other_elect_one_of_them() {
    needs(
        WithoutRule.R19,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 1);
          SimulatedGroup.Member leader = group.leader().orElseThrow();
          group.hide(otherThan(leader.id));
          run(group, 3_000);
          group.crash(leader);
          run(group, 4_000);
          assertThat(group.leader()).as("a leader").isPresent();
          write(group, 3);
          healAndAgree(group);
        });
  }

  /** Simulates a power cut of all machines during a write, with every kind of torn write. */
  @Test
  void r20_a_record_that_was_being_written_costs_nobody_its_vote() {
    needs(
        WithoutRule.R20,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, THREE);
          start(group, "a.1", "b.1", "c.1");
          write(group, 3);
          group.all().forEach(group::crash);
          List<SimulatedGroup.Member> torn = group.all().subList(0, 2 + seed % 2);
          torn.forEach(member -> beginsRecord(member, Tears.any(group.random)));
          try {
            start(group, "a.1", "b.1");
            run(group, 5_000);
            assertThat(group.leader()).as("two of three are enough").isPresent();
            healAndAgree(group);
          } catch (DamagedLogException e) {
            throw new AssertionError(e);
          }
        });
  }

  private static void beginsRecord(SimulatedGroup.Member member, UnaryOperator<byte[]> tear) {
    member.disk.powerBack();
    ChecksummedLog log = ChecksummedLog.open(member.disk, SimulatedDisk.CIPHER);
    List<LogEntry> next = List.of(new LogEntry(log.currentTerm(), new byte[100]));
    member.disk.tears(tear);
    member.disk.powerGoesAfter(1);
    assertThatThrownBy(() -> log.append(log.lastAppended() + 1, next))
        .isInstanceOf(LogFailedException.class);
  }

  /** A killed process can leave data in the page cache that is not yet on disk. */
  @Test
  void r20_what_a_start_reads_is_on_the_disk_before_anybody_hears_of_it() {
    assertThat(isKeptAfterKill(true)).isTrue();
    assertThat(isKeptAfterKill(false)).as("a start that forces nothing").isFalse();
  }

  private static boolean isKeptAfterKill(boolean forced) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      SimulatedGroup group = prepared(RaftRules.ALL, seed, THREE);
      start(group, "a.1", "b.1", "c.1");
      write(group, 3);
      run(group, 1_000);
      SimulatedGroup.Member leader = group.leader().orElseThrow();
      SimulatedGroup.Member killed = group.members.get(otherThan(leader.id));
      group.members.values().stream().filter(m -> m != leader && m != killed).forEach(group::crash);
      if (!forced) {
        killed.disk.forcesNothingAtStart();
      }
      killed.disk.killsAfter(1);
      int before = group.acknowledged.size();
      group.write(leader);
      for (int i = 0; i < 100 && killed.up; i++) {
        run(group, 1);
      }
      group.start(killed);
      run(group, 1_000);
      assertThat(group.acknowledged).hasSize(before + 1);
      group.crash(leader);
      group.crash(killed);
      try {
        group.members.values().stream().filter(m -> m != leader).forEach(group::start);
        run(group, 5_000);
        healAndAgree(group);
      } catch (AssertionError _) {
        return false;
      }
    }
    return true;
  }

  /** Only one of two members wrote the damaged record, so it was never acknowledged. */
  @Test
  void r21_a_lost_record_that_nobody_has_holds_nobody_up() {
    needs(
        WithoutRule.R21,
        (rules, seed) -> {
          SimulatedGroup group = prepared(rules, seed, List.of("a.1", "b.1"));
          start(group, "a.1", "b.1");
          write(group, 3);
          run(group, 1_000);
          SimulatedGroup.Member leader = group.leader().orElseThrow();
          group.loseAppendsTo(otherThan(leader.id));
          group.write(leader);
          run(group, 100);
          group.all().forEach(group::crash);
          group.onTheWire((_, _, message) -> Optional.of(message));
          loseLastRecord(leader);
          start(group, "a.1", "b.1");
          run(group, 5_000);
          assertThat(group.leader()).as("two that can go on").isPresent();
          healAndAgree(group);
        });
  }

  /** The third member does not know yet that it is a voter, so it never becomes a candidate. */
  @Test
  void r21_also_a_manager_that_is_being_added_says_that_it_lacks_the_record() {
    needs(
        WithoutRule.R21,
        (rules, seed) -> {
          SimulatedGroup group =
              new SimulatedGroup(seed, RaftTuning.DEFAULT, rules, THREE, List.of("a.1", "b.1"));
          group.preload("a.1", 1, THREE);
          group.preload("a.1", 1, 1);
          loseLastRecord(group.members.get("a.1"));
          start(group, "a.1", "b.1", "c.1");
          run(group, 5_000);
          assertThat(group.leader()).as("all three are well%s", group).isPresent();
          healAndAgree(group);
        });
  }

  /** Every half second a member stalls for up to 1.8 s, which exceeds the election timeout. */
  @Test
  void members_that_are_starved_of_processors_keep_their_leader() {
    long changes = 0;
    for (int seed = 1; seed <= 5; seed++) {
      SimulatedGroup group = prepared(RaftRules.ALL, seed, THREE);
      group.starving = 1_800;
      start(group, "a.1", "b.1", "c.1");
      run(group, 20_000);
      long before = highestTerm(group);
      write(group, 5);
      run(group, 40_000);
      changes += highestTerm(group) - before;
      group.starving = 0;
      healAndAgree(group);
    }
    assertThat(changes).as("in five times 40 s").isLessThanOrEqualTo(1);
  }

  @Test
  void a_leader_with_a_large_state_outlasts_a_rare_long_pause() {
    SimulatedGroup group = prepared(RaftRules.ALL, 1, THREE);
    group.pauseMillis = 2_000;
    start(group, "a.1", "b.1", "c.1");
    write(group, 1);
    run(group, 5_000);
    long term = highestTerm(group);

    group.leader().orElseThrow().pausedUntil = group.now + 3_000;
    run(group, 10_000);

    assertThat(highestTerm(group)).isEqualTo(term);
  }

  @Test
  void r22_a_new_second_voter_does_not_take_the_office_when_one_of_the_two_pauses() {
    needs(
        WithoutRule.R22,
        (rules, seed) -> {
          List<String> two = List.of("a.1", "b.1");
          String founder = two.get(seed % 2);
          SimulatedGroup group =
              new SimulatedGroup(seed, RaftTuning.DEFAULT, rules, two, List.of(founder));
          start(group, "a.1", "b.1");
          write(group, 1);
          run(group, 1_000);
          group.change(group.members.get(founder), two.get(1 - seed % 2), true);
          run(group, 500);
          assertThat(group.leader().orElseThrow().node.voters()).hasSize(2);
          group.onTheWire( // an election needs a second term
              (_, _, message) ->
                  message instanceof RaftMessage.VoteAnswer vote
                          && !vote.preVote()
                          && vote.roundTerm() % 2 == 1
                      ? Optional.empty()
                      : Optional.of(message));
          for (int pause = 0; pause < 4; pause++) {
            group.any().pausedUntil = group.now + 1_600 + group.random.nextLong(2_000);
            run(group, 8_000);
            assertThat(group.leader().map(leader -> leader.id)).as("%s", group).contains(founder);
          }
        });
  }

  private static long highestTerm(SimulatedGroup group) {
    return group.all().stream().mapToLong(m -> m.node.term()).max().orElseThrow();
  }
}
