package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.adapter.raft.disk.Tears;
import dev.waggle.testing.SeedShare;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real nodes under crashes, torn writes, partitions, loss and changes of membership, by seed. */
class RaftSimTest {
  private static final List<String> FIVE = List.of("a.1", "b.1", "c.1", "d.1", "e.1");
  private static final RaftTuning SMALL_SNAPSHOTS =
      RaftTuning.DEFAULT.withSnapshotEntries(40).withSlowFollowerEntries(5);

  @Test
  @Tag(SeedShare.TAG)
  void nothing_acknowledged_is_lost_whatever_happens() {
    SeedShare share = SeedShare.current();
    long[] seeds =
        share.of(Long.getLong("raft.seed", 1L), Long.getLong("raft.runs", 60L)).toArray();
    Map<String, Integer> counts = new TreeMap<>();
    for (long seed : seeds) {
      SimulatedGroup group = explore(seed, RaftRules.ALL);
      group.counts.forEach((what, n) -> counts.merge(what, n, Integer::sum));
      counts.merge("acknowledged", group.acknowledged.size(), Integer::sum);
      counts.merge("unknown", group.unknown.size(), Integer::sum);
      counts.merge("terms", group.properties.terms(), Integer::sum);
      counts.merge(
          "installed",
          group.members.values().stream().mapToInt(m -> m.installs).sum(),
          Integer::sum);
    }
    if (share.isMany()) {
      assertAllHappened(counts, seeds.length);
    }
  }

  private static void assertAllHappened(Map<String, Integer> counts, int runs) {
    assertThat(counts)
        .as("a fault that never fired tests nothing: %s", counts)
        .containsKeys(
            "crash while writing",
            "half-written",
            "killed",
            "lost record",
            "lost",
            "duplicated",
            "repeated late",
            "partition",
            "one way",
            "bridge",
            "hidden",
            "paused",
            "slow fsync",
            "full disk",
            "failed force",
            "read",
            "added",
            "removed",
            "copied disk");
    assertThat(counts.get("acknowledged")).isGreaterThan(runs * 50);
    assertThat(counts.get("installed")).isGreaterThan(runs / 10);
    assertThat(counts.get("terms")).isGreaterThan(runs * 3);
    assertThat(counts.get("unknown")).isPositive();
  }

  /** The iteration order of JDK sets differs between JVMs, and must not affect a run. */
  @Test
  @Tag("long")
  void a_seed_is_the_same_run_in_another_process() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                RaftSimTest.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (InputStream out = other.getInputStream()) {
      assertThat(new String(out.readAllBytes(), StandardCharsets.UTF_8)).isEqualTo(digests());
    }
  }

  /** Prints the digests in the second JVM. */
  public static void main(String[] args) {
    System.out.print(digests());
  }

  private static String digests() {
    return LongStream.range(1, 6)
        .mapToObj(seed -> explore(seed, RaftRules.ALL))
        .map(group -> group.counts + " " + group.acknowledged + "\n")
        .collect(Collectors.joining());
  }

  /**
   * Checks that the random simulation can find bugs. The other rules need situations that rarely
   * occur at random, so {@link RaftScenarioTest} covers them.
   */
  @ParameterizedTest
  @EnumSource(names = {"R1", "R3", "R4", "R7", "R9", "R15"})
  void a_rule_that_is_left_out_is_found(WithoutRule without) {
    assertThatThrownBy(
            () -> {
              for (long seed = 1; seed <= 300; seed++) {
                explore(seed, without.rules);
              }
            })
        .isInstanceOf(AssertionError.class);
  }

  private static SimulatedGroup explore(long seed, RaftRules rules) {
    SimulatedGroup group =
        new SimulatedGroup(
            seed, SMALL_SNAPSHOTS, rules, FIVE, seed % 2 == 0 ? FIVE : FIVE.subList(0, 3));
    try {
      group.all().forEach(group::start);
      chaos(group);
      healAndAgree(group);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Draft.seed=" + seed + " -Draft.runs=1: " + e.getMessage(), e);
    }
    return group;
  }

  private static void chaos(SimulatedGroup group) {
    group.run(Duration.ofSeconds(3));
    for (int i = 0; i < 400; i++) {
      group.run(Duration.ofMillis(group.random.nextInt(100)));
      work(group);
      if (group.random.nextInt(100) < 8) {
        fault(group);
      }
    }
  }

  private static void work(SimulatedGroup group) {
    group.all().forEach(group::write);
    if (group.random.nextInt(4) == 0) {
      group.read(group.any());
    }
    if (group.random.nextInt(10) == 0) {
      String id = group.any().raftId;
      group.leader().ifPresent(l -> group.change(l, id, group.random.nextInt(3) > 0));
    }
  }

  private static void fault(SimulatedGroup group) {
    SimulatedGroup.Member victim = group.any();
    switch (group.random.nextInt(22)) {
      case 0 -> group.crash(victim);
      case 1 -> {
        victim.disk.tears(Tears.any(group.random));
        victim.disk.powerGoesAfter(1 + group.random.nextInt(4));
      }
      case 16 -> {
        group.count("killed");
        victim.disk.killsAfter(1 + group.random.nextInt(4));
      }
      case 17 -> changeByte(group, victim);
      case 19, 20 -> {
        group.count("paused");
        boolean leader = group.random.nextBoolean();
        group.pause(leader ? group.leader().orElse(victim) : victim, group.random.nextLong(4_000));
      }
      case 21 -> {
        group.count("slow fsync");
        victim.fsyncMillis = group.random.nextLong(800);
        group.at(group.random.nextLong(4_000), () -> victim.fsyncMillis = 0);
      }
      case 2 -> group.partition();
      case 3 -> group.leader().ifPresent(group::isolate);
      case 4 -> group.loss = group.random.nextDouble() * 0.3;
      case 5 -> group.slowest = 2 + group.random.nextLong(400);
      case 6, 7 -> group.heal();
      case 8 -> {
        group.count("one way");
        group.cutOneWay(victim.id, group.any().id);
      }
      case 9 -> {
        group.count("bridge");
        group.cut(victim.id, group.any().id);
      }
      case 10 -> group.duplicates = group.random.nextDouble() * 0.5;
      case 11 -> group.stragglers = group.random.nextDouble() * 0.1;
      case 12 -> {
        if (group.random.nextBoolean()) {
          group.count("full disk");
          victim.disk.fill();
        } else {
          group.count("failed force");
          victim.disk.forceFails(group.random.nextBoolean());
        }
      }
      case 13, 14 -> copyDisk(group, victim);
      case 15 -> {
        group.count("hidden");
        group.hide(victim.raftId);
      }
      default ->
          group.members.values().stream().filter(m -> !m.up).findFirst().ifPresent(group::start);
    }
  }

  /** Runs a clone of the member's data directory for a while. */
  private static void copyDisk(SimulatedGroup group, SimulatedGroup.Member original) {
    if (original.up && !group.hasCopy(original)) {
      group.runCopyOf(original);
      group.at(500 + group.random.nextLong(4_000), () -> group.stopCopiesOf(original.raftId));
    }
  }

  /**
   * Corrupts a byte in a member's last record. Skips the cases that may need an operator: two
   * members losing the same record, and a lost voter list. Also skips the loss of several records,
   * since such a member rejoins with a new raft id.
   */
  private static void changeByte(SimulatedGroup group, SimulatedGroup.Member victim) {
    if (group.hasCopy(victim)
        || victim.node.voters().size() < 3
        || victim.log.lastAppended() == victim.log.base()
        || group.all().stream().anyMatch(m -> m.log.lostRecord().isPresent())) {
      return;
    }
    group.crash(victim);
    victim.disk.powerBack(); // copy() cannot tell a kill from a power cut
    SimulatedDisk before = victim.disk.copy();
    victim.disk.flip("entries", -1 - group.random.nextInt(60));
    try {
      group.start(victim);
      if (victim.log.lostRecord().filter(LostRecord::voters).isEmpty()) {
        return;
      }
      group.crash(victim);
    } catch (DamagedLogException _) {
      // the damage is undone below
    }
    victim.disk = before;
  }

  private static void healAndAgree(SimulatedGroup group) {
    group.all().forEach(member -> group.stopCopiesOf(member.raftId));
    group.heal();
    group.slowest = 20;
    group.all().forEach(member -> member.fsyncMillis = 0);
    group.cutPower();
    group.run(Duration.ofSeconds(20));
    SimulatedGroup.Member leader =
        group.leader().orElseThrow(() -> new AssertionError("no leader after healing" + group));
    int before = group.acknowledged.size();
    group.write(leader);
    group.run(Duration.ofSeconds(8));
    assertThat(group.acknowledged.size()).as("the last write").isGreaterThan(before);
    group.checkAgreement();
  }
}
