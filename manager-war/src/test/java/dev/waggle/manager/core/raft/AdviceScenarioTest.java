package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.cluster.EpochRule.PeerStatus;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Condition;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Voter;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.EpochStatus.LogFault;
import dev.waggle.protocol.EpochStatus.LostEntry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Simulates an operator who follows the recovery advice of three managers, on real Raft members
 * with real logs, for each combination of faults.
 */
@Tag("long")
class AdviceScenarioTest {

  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");
  private static final Epoch EPOCH = new Epoch(1, "aa");
  private static final int WRITES = 5;
  private static final String NAMES = "(m-[abc](?:, m-[abc])*)";
  private static final Pattern START = Pattern.compile("that are missing: " + NAMES);
  private static final Pattern UNLOCK = Pattern.compile("swarm unlock\" on " + NAMES);
  private static final Pattern FORCE = Pattern.compile("--force-new-cluster\" on " + NAMES);
  private static final Pattern LOST_RECORD =
      Pattern.compile(NAMES + " once with --accept-cut=(\\w+)");

  private enum Fault {
    WHOLE,
    /** An entry known to be committed has lost its last five bytes. */
    DAMAGED,
    /** A bit of the last entry has flipped. */
    FLIPPED,
    OFF,
    LOCKED,
    OFF_AND_DAMAGED,
    LOCKED_AND_DAMAGED;

    boolean has(String part) {
      return name().contains(part);
    }
  }

  /**
   * @param lag how many acknowledged writes the third manager lacks
   * @param offIsLost whether the managers that are off cannot be started
   */
  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "2, false", "2, true"})
  void the_advice_leads_to_a_leader_with_all_that_any_disk_still_has(int lag, boolean offIsLost) {
    for (Fault a : Fault.values()) {
      for (Fault b : Fault.values()) {
        for (Fault c : Fault.values()) {
          new Scene(List.of(a, b, c), lag, offIsLost).play();
        }
      }
    }
  }

  private static final class Scene {
    private final SimulatedGroup group =
        new SimulatedGroup(1, RaftTuning.DEFAULT, RaftRules.ALL, THREE, THREE);
    private final Map<String, Condition> closed = new TreeMap<>();
    private final boolean offIsLost;
    private final StringBuilder story = new StringBuilder();
    private int readable = -1;
    private boolean warned;

    Scene(List<Fault> faults, int lag, boolean offIsLost) {
      this.offIsLost = offIsLost;
      story.append(faults);
      for (int i = 0; i < THREE.size(); i++) {
        prepare(THREE.get(i), faults.get(i), i == 2 ? WRITES - lag : WRITES);
      }
    }

    private void prepare(String id, Fault fault, int writes) {
      SimulatedDisk disk = group.members.get(id).disk;
      group.preload(id, LongStream.generate(() -> 1).limit(writes).toArray());
      if (fault.has("DAMAGED")) {
        long last = writes + 1L;
        disk.put("commit", ByteBuffer.allocate(16).putLong(last).putLong(~last).array());
        disk.cut("entries", 5);
      } else if (fault == Fault.FLIPPED) {
        disk.flip("entries", -2);
        readable = Math.max(readable, writes - 1);
      } else if (fault != Fault.OFF || !offIsLost) {
        readable = Math.max(readable, writes);
      }
      if (fault.has("OFF") || fault.has("LOCKED")) {
        closed.put(id, fault.has("OFF") ? Condition.OFF : Condition.LOCKED);
      } else {
        open(id);
      }
    }

    private void open(String id) {
      try {
        closed.remove(id);
        group.start(group.members.get(id));
      } catch (DamagedLogException _) {
        closed.put(id, Condition.SET_ASIDE);
      }
    }

    void play() {
      for (int steps = 0; group.leader().isEmpty() && !elects(); steps++) {
        assertThat(steps).as("steps of %s", story).isLessThan(5);
        String advice = advice();
        story.append("\n").append(advice);
        if (!follow(advice)) {
          assertThat(readable).as("a log is readable: %s", story).isNegative();
          assertThat(advice).contains("restore a backup", "loses all acknowledged writes since");
          return;
        }
      }
      long kept =
          group.leader().orElseThrow().state.values().stream()
              .filter(text -> text.startsWith("e"))
              .count();
      assertThat(kept).as("writes kept by %s", story).isEqualTo(readable);
      assertThat(kept == WRITES || warned).as("a loss is announced: %s", story).isTrue();
    }

    /** Returns whether a leader is elected. If so, the advice must not have suggested data loss. */
    private boolean elects() {
      String before = advice();
      for (int i = 0; i < 12 && group.leader().isEmpty(); i++) {
        group.run(Duration.ofMillis(250));
      }
      if (group.leader().isPresent()) {
        assertThat(before).as("%s", story).doesNotContain("--force", "--accept-cut", "backup");
      }
      return group.leader().isPresent();
    }

    private String advice() {
      List<Voter> voters = THREE.stream().map(this::found).toList();
      List<String> said =
          voters.stream()
              .map(voter -> NoLeaderAdvice.advice(voters, voter.id()))
              .distinct()
              .toList();
      assertThat(said).as("all say the same").hasSize(1);
      return said.getFirst();
    }

    private Voter found(String id) {
      NodeId node = new NodeId(id.substring(0, 1).repeat(25));
      String name = "m-" + id.charAt(0);
      return life(id)
          .map(life -> Voter.of(node, name, life, EPOCH, List.of()))
          .orElseGet(() -> Voter.of(node, name, closed.get(id)));
    }

    private Optional<EpochStatus> life(String id) {
      if (closed.containsKey(id)) {
        return Optional.of(life(0, 0, Optional.of(new LogFault(true, Optional.empty()))))
            .filter(_ -> closed.get(id) == Condition.SET_ASIDE);
      }
      RaftLog log = group.members.get(id).log;
      return Optional.of(
          life(
              log.termAt(log.lastAppended()),
              log.lastAppended(),
              log.lostRecord()
                  .map(lost -> new LostEntry(lost.name(), lost.term(), lost.index()))
                  .map(lost -> new LogFault(false, Optional.of(lost)))));
    }

    private static EpochStatus life(long term, long index, Optional<LogFault> fault) {
      return new EpochStatus(
          EPOCH.count(), EPOCH.nonce(), Optional.of(false), term, index, List.of(), false, fault);
    }

    /** Takes the first feasible step of the advice. Returns false if there is none. */
    private boolean follow(String advice) {
      List<String> openable = new ArrayList<>(named(UNLOCK, advice));
      openable.addAll(offIsLost ? List.of() : named(START, advice));
      if (!openable.isEmpty()) {
        String id = openable.getFirst();
        assertThat(closed.get(id))
            .isEqualTo(named(UNLOCK, advice).contains(id) ? Condition.LOCKED : Condition.OFF);
        open(id);
        return true;
      }
      assertThat(advice.contains("Only if you cannot bring back"))
          .as("the last resort has its condition: %s", story)
          .isEqualTo(closed.containsValue(Condition.OFF));
      warned |= advice.contains("can lose acknowledged writes");
      named(LOST_RECORD, advice).forEach(id -> acceptLostRecord(id, advice));
      named(FORCE, advice).forEach(this::force);
      return LOST_RECORD.matcher(advice).find() || FORCE.matcher(advice).find();
    }

    private static List<String> named(Pattern step, String advice) {
      Matcher found = step.matcher(advice);
      return found.find()
          ? Stream.of(found.group(1).split(", ", -1)).map(name -> name.charAt(2) + ".1").toList()
          : List.of();
    }

    private void acceptLostRecord(String id, String advice) {
      SimulatedGroup.Member member = group.members.get(id);
      group.crash(member);
      RaftLog log = ChecksummedLog.open(member.disk, SimulatedDisk.CIPHER);
      assertThat(advice).contains("--accept-cut=" + log.lostRecord().orElseThrow().name() + ".");
      log.abandonLost("accepted");
      open(id);
    }

    private void force(String id) {
      SimulatedGroup.Member member = group.members.get(id);
      List<PeerStatus> told =
          THREE.stream()
              .flatMap(other -> life(other).map(life -> new PeerStatus(other, life)).stream())
              .toList();
      EpochStatus own = life(id).orElseThrow();
      assertThat(own.logFault()).as("refused on a damaged log: %s", story).isEmpty();
      assertThat(closed).as("refused: %s", story).doesNotContainValue(Condition.LOCKED);
      assertThat(
              new EpochRule(EPOCH, List.of(), EpochRule.Leader.NONE)
                  .forceRefusal(told, own.lastTerm(), own.lastIndex()))
          .as("refused: %s", story)
          .isEmpty();
      group.all().forEach(group::crash);
      group.start(member);
      member.node.forceSoleVoter();
      group.run(Duration.ofSeconds(2));
      assertThat(group.leader()).as("%s", story).contains(member);
    }
  }
}
