package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.Nemesis.Kind;
import dev.waggle.it.chaos.Nemesis.Struck;
import dev.waggle.it.linear.Call;
import dev.waggle.it.linear.Disturbance;
import dev.waggle.it.linear.Evidence;
import dev.waggle.it.linear.HistoryFiles;
import dev.waggle.it.linear.Linearizability;
import dev.waggle.it.linear.Linearizability.Anomaly;
import dev.waggle.it.linear.StaleRead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/**
 * Records a history of calls to all managers under one or two faults at a time. The history must be
 * linearizable and conclusive, and the checker must find a stale read that is planted in it.
 */
final class ChaosRun {
  private static final int WRITES_UNDER_A_FAULT = 10;
  private static final Duration LONGEST_FAULT = Duration.ofSeconds(40);

  /**
   * What to run.
   *
   * @param length the minimum duration; an inconclusive run is extended for a while
   * @param staleReads makes a run fail, to show that it can
   */
  record Plan(long seed, Duration length, List<Kind> kinds, boolean staleReads) {
    /** The seed of {@code -Dwaggle.chaos.seed}, or a new one. */
    static long chosenSeed() {
      return Long.getLong("waggle.chaos.seed", new Random().nextInt(1_000_000));
    }
  }

  private record InForce(long since, Struck fault) {}

  private final FaultSwarm swarm;
  private final Plan plan;
  private final Random random;
  private final Nemesis nemesis;
  private final ConfigClients clients;
  private final Deque<Kind> deck = new ArrayDeque<>();
  private final List<Disturbance> faults = new ArrayList<>();
  private final List<String> logLines = new ArrayList<>();
  private int leader;
  private int newLeaders;

  private ChaosRun(FaultSwarm swarm, Plan plan) {
    this.swarm = swarm;
    this.plan = plan;
    this.random = new Random(plan.seed());
    this.nemesis = new Nemesis(swarm);
    this.leader = swarm.leader();
    this.clients = ConfigClients.start(swarm, random, plan.staleReads());
  }

  /** Runs the plan and heals the swarm. Saves the history and logs in {@code target/chaos}. */
  static void check(FaultSwarm swarm, Plan plan) throws IOException, InterruptedException {
    int managers = swarm.managers().size();
    Path directory = Path.of("target/chaos", plan.seed() + "-" + managers).toAbsolutePath();
    ChaosRun run = new ChaosRun(swarm, plan);
    run.log(
        "%d managers, started at %s. The same faults again: make chaos SEED=%d MANAGERS=%d FAULTS=%s"
            .formatted(
                managers,
                Instant.now(),
                plan.seed(),
                managers,
                String.join(",", plan.kinds().stream().map(Kind::name).toList())));
    try {
      run.record();
    } finally {
      // Also if the swarm has not recovered: the history may say why.
      run.keep(directory);
    }
    run.judge(directory);
  }

  private void record() throws InterruptedException {
    try (clients) {
      long end = plan.length().toNanos();
      long latest = end + FaultSwarm.TIMEOUT.toNanos();
      while (clients.now() < end || (clients.now() < latest && !evidence().gaps().isEmpty())) {
        round();
      }
    }
    clients.readAll();
    eventually("a whole swarm").untilAsserted(swarm::awaitHealthy);
  }

  private void round() throws InterruptedException {
    Deque<InForce> inForce = new ArrayDeque<>();
    List<Integer> demoted = new ArrayList<>();
    try {
      for (Kind kind : draw()) {
        List<Integer> order = nemesis.aim(leader, random);
        Struck fault = nemesis.strike(kind, order, random);
        inForce.push(new InForce(clients.now(), fault));
        if (kind == Kind.DEMOTION) {
          demoted.add(order.getFirst());
        }
        log(fault.what());
        Thread.sleep(4_000 + random.nextInt(5_000));
        if (inForce.size() == 1) {
          awaitWrites(inForce.getFirst().since());
        }
      }
    } finally {
      inForce.forEach(this::heal);
    }
    nemesis.settle(demoted);
    int before = leader;
    leader = swarm.leader();
    newLeaders += leader == before ? 0 : 1;
    log("healed, " + leader + " leads; " + evidence().summary());
    Thread.sleep(random.nextInt(2_000));
  }

  /** One fault leaves a quorum. A slow machine needs longer to elect a leader and to write. */
  private void awaitWrites(long since) throws InterruptedException {
    while (clients.now() < since + LONGEST_FAULT.toNanos()
        && clients.calls().stream()
                .filter(c -> c.began() > since && c.isAcknowledgedWrite())
                .count()
            < WRITES_UNDER_A_FAULT) {
      Thread.sleep(500);
    }
  }

  private void heal(InForce one) {
    faults.add(new Disturbance(one.since(), clients.now(), one.fault().what()));
    one.fault().heal().run();
  }

  /** Draws one or two different kinds of fault. No kind repeats until all were drawn. */
  private List<Kind> draw() {
    if (deck.isEmpty()) {
      List<Kind> kinds = new ArrayList<>(plan.kinds());
      Collections.shuffle(kinds, random);
      deck.addAll(kinds);
    }
    Kind first = deck.remove();
    return random.nextBoolean() && !deck.isEmpty() ? List.of(first, deck.remove()) : List.of(first);
  }

  private Evidence evidence() {
    return new Evidence(clients.calls(), faults, swarm.managers().size(), newLeaders);
  }

  private void keep(Path directory) throws IOException {
    HistoryFiles.write(directory, "history", clients.calls(), faults);
    Files.write(directory.resolve("faults.txt"), logLines);
    swarm.nodes().keepLogs(swarm.machines().size(), directory);
    log("the history and the managers' logs are in " + directory);
  }

  private void judge(Path directory) throws IOException {
    List<Call> history = clients.calls();
    List<Anomaly> anomalies = Linearizability.anomalies(history);
    Files.write(
        directory.resolve("anomalies.txt"), anomalies.stream().map(Anomaly::toString).toList());
    assertThat(anomalies.stream().limit(3))
        .as("%d groups are not linearizable: see %s", anomalies.size(), directory)
        .isEmpty();
    // Only leaders respond, so no history shows a follower whose state is wrong.
    swarm.awaitSameEverywhere("/configs");
    assertThat(evidence().gaps()).as("the run proves nothing").isEmpty();
    StaleRead planted = StaleRead.plant(history, random).orElseThrow();
    HistoryFiles.write(directory, "planted", planted.history(), faults);
    assertThat(Linearizability.anomalies(planted.history()))
        .as("the planted %s", planted.read())
        .singleElement()
        .matches(anomaly -> anomaly.group() == planted.read().group() && anomaly.proven());
    log("linearizable, and the planted stale read was found; " + evidence().summary());
  }

  private void log(String what) {
    String line = "chaos %5.1f s: %s".formatted(clients.now() / 1e9, what);
    logLines.add(line);
    System.out.println(line);
  }
}
