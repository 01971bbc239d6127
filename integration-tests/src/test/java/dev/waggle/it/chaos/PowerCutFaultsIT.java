package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.manager.adapter.raft.disk.TornEnds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/**
 * All managers lose power together while 66 clients write, again and again. Their disks lose what
 * was not fsynced, and their logs then end in what a real disk may add: nothing, zeros, or a part
 * of the next record. Each cut has a line in {@code target/fault/power-cuts.txt}.
 */
class PowerCutFaultsIT {
  private static final int CUTS = Integer.getInteger("waggle.power.cuts", 10);
  private static final long SEED = ChaosRun.Plan.chosenSeed();
  private static final int CLIENTS_AT_EACH = 22;
  private static final Path REPORT = Path.of("target/fault/power-cuts.txt");
  private static final String UNSYNCED = "written without fsync";

  private final Random random = new Random(SEED);
  private int disksThatForgot;

  @Test
  void every_acknowledged_write_is_there_after_each_power_cut() throws IOException {
    Hosts.require("mkfs.ext4", "losetup", "python3");
    report(
        "The same cuts again: make chaos SCENE=power-cuts CUTS=%d SEED=%d".formatted(CUTS, SEED));
    try (FaultSwarm swarm = FaultSwarm.ofDisks()) {
      for (int cut = 1; cut <= CUTS; cut++) {
        cut(swarm, cut);
      }
    }
    assertThat(disksThatForgot).as("disks that lost a file " + UNSYNCED).isPositive();
  }

  private void cut(FaultSwarm swarm, int number) throws IOException {
    String story = "cut" + number;
    Writers writers = Writers.start(swarm, story, CLIENTS_AT_EACH);
    try (writers) {
      writers.awaitMore(1, CLIENTS_AT_EACH + random.nextInt(100));
      blackout(swarm, story);
    }
    String torn = tear(swarm);
    List<Integer> order = new ArrayList<>(swarm.managers());
    Collections.shuffle(order, random);
    order.forEach(swarm.nodes()::launch);
    eventually("a leader").until(() -> swarm.api(1).get("/services").status() == 200);
    swarm.awaitHealthy();
    writers.assertConsistent();
    assertThat(swarm.services(1).values())
        .as("what was removed before the cut stays removed")
        .allMatch(name -> name.startsWith(story + "-"));
    report(
        "cut %d of %d: all %d acknowledged writes are there; logs: %s; %d disks have lost unsynced data so far"
            .formatted(
                number,
                CUTS,
                swarm.managers().stream().mapToInt(at -> writers.acknowledgedAt(at).size()).sum(),
                torn,
                disksThatForgot));
    List.copyOf(swarm.services(1).keySet()).parallelStream()
        .forEach(id -> swarm.delete(1, "/services/" + id));
  }

  /** Cuts the power. An unsynced canary file on each disk shows that the cut loses data. */
  private void blackout(FaultSwarm swarm, String story) throws IOException {
    List<Path> canaries =
        swarm.managers().stream()
            .map(at -> swarm.nodes().dataDirectory(at).resolve(story))
            .toList();
    for (Path canary : canaries) {
      Files.writeString(canary, UNSYNCED);
    }
    swarm.hosts().blackout();
    for (Path canary : canaries) {
      boolean kept = Files.exists(canary) && Files.readString(canary).equals(UNSYNCED);
      disksThatForgot += kept ? 0 : 1;
    }
  }

  private String tear(FaultSwarm swarm) throws IOException {
    StringJoiner torn = new StringJoiner(", ");
    for (int host : swarm.managers()) {
      torn.add(TornEnds.tear(swarm.nodes().dataDirectory(host), random));
    }
    return torn.toString();
  }

  private static void report(String line) throws IOException {
    System.out.println(line);
    Files.createDirectories(REPORT.getParent());
    Files.writeString(REPORT, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
