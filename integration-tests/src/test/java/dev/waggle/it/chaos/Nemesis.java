package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.container.UnixHttp;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Injects the faults of a chaos run. The seed determines everything except the leader. */
final class Nemesis {
  private static final Duration BRIEF = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final List<Duration> JUMPS =
      List.of(
          Duration.ofSeconds(20), Duration.ofMinutes(10), Duration.ofHours(3), Duration.ofDays(2));

  /** The kinds of fault. */
  enum Kind {
    /** The largest minority is cut off from the others. */
    PARTITION,
    /** Two managers cannot reach each other; both reach the rest. */
    LINK,
    /** A manager's packets are dropped in one direction, to or from all others. */
    ONE_WAY,
    /** Packets are lost, late, doubled and reordered. */
    BAD_CABLE,
    PAUSE,
    KILL,
    /** A manager is demoted, and promoted again. */
    DEMOTION,
    /** A wall clock jumps forward or back. */
    CLOCK
  }

  /** An active fault, with its description and the action that heals it. */
  record Struck(String what, Runnable heal) {}

  private final FaultSwarm swarm;
  private final Hosts hosts;
  private final Map<Integer, JsonNode> nodes;

  Nemesis(FaultSwarm swarm) {
    this.swarm = swarm;
    this.hosts = swarm.hosts();
    this.nodes = swarm.nodesAt(1);
  }

  /** Returns all managers, the victim first. The victim is the leader two times out of three. */
  List<Integer> aim(int leader, Random random) {
    List<Integer> order = new ArrayList<>(swarm.managers());
    order.remove(Integer.valueOf(leader));
    Collections.shuffle(order, random);
    order.add(random.nextInt(3) == 0 ? 1 : 0, leader);
    return order;
  }

  Struck strike(Kind kind, List<Integer> order, Random random) {
    int victim = order.getFirst();
    List<Integer> one = List.of(victim);
    List<Integer> others = order.subList(1, order.size());
    int minority = (order.size() - 1) / 2;
    return switch (kind) {
      case PARTITION -> cut(order.subList(0, minority), order.subList(minority, order.size()));
      case LINK -> cut(one, others.subList(0, 1));
      case ONE_WAY -> random.nextBoolean() ? drop(one, others) : drop(others, one);
      case BAD_CABLE -> impair(victim, random);
      case PAUSE -> plain(Fault.FREEZE, victim, "pause ");
      case KILL -> plain(Fault.KILL, victim, "kill ");
      case DEMOTION -> demote(victim, others);
      case CLOCK -> jump(victim, random);
    };
  }

  private Struck cut(List<Integer> these, List<Integer> those) {
    eachPair(these, those, hosts::cut);
    return new Struck("cut " + these + " from " + those, () -> eachPair(these, those, hosts::mend));
  }

  private Struck drop(List<Integer> from, List<Integer> to) {
    eachPair(from, to, hosts::cutOneWay);
    return new Struck(
        "drop packets from " + from + " to " + to, () -> eachPair(from, to, hosts::mendOneWay));
  }

  private static void eachPair(
      List<Integer> these, List<Integer> those, BiConsumer<Integer, Integer> action) {
    these.forEach(one -> those.forEach(other -> action.accept(one, other)));
  }

  private Struck impair(int host, Random random) {
    List<String> cable =
        List.of(
            "loss=" + (5 + random.nextInt(25)),
            "delay=" + random.nextInt(100),
            "jitter=50",
            "dup=5",
            "reorder=10",
            "seed=" + random.nextInt(1000));
    hosts.impair(host, cable);
    return new Struck(
        cable.stream().collect(Collectors.joining(" ", "bad cable at " + host + ": ", "")),
        () -> hosts.repair(host));
  }

  private Struck plain(Fault fault, int host, String verb) {
    fault.strike(swarm, host);
    return new Struck(verb + host, () -> fault.heal(swarm, host));
  }

  private Struck jump(int host, Random random) {
    Duration size = JUMPS.get(random.nextInt(JUMPS.size()));
    Duration ahead = random.nextBoolean() ? size : size.negated();
    WallClocks.set(hosts, host, ahead);
    return new Struck(
        "move the clock of %d by %+d s".formatted(host, ahead.toSeconds()),
        () -> WallClocks.set(hosts, host, Duration.ZERO));
  }

  /** Under a second fault either role change may fail or time out; see {@link #settle}. */
  private Struck demote(int host, List<Integer> others) {
    boolean done = others.stream().anyMatch(by -> setRole(host, "worker", by, BRIEF));
    return new Struck(
        "demote " + host + (done ? "" : " (not acknowledged)"),
        () -> setRole(host, "manager", others.getFirst(), BRIEF));
  }

  private boolean setRole(int host, String role, int by, Duration timeout) {
    UnixHttp socket = new UnixHttp(swarm.nodes().socket(by), timeout);
    String path = "/nodes/" + Objects.requireNonNull(nodes.get(host)).path("ID").asText();
    String spec = "{\"Role\":\"" + role + "\",\"Availability\":\"active\"}";
    try {
      long version = socket.get(path).json().at("/Version/Index").asLong();
      return socket.post(path + "/update?version=" + version, spec).status() == 200;
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Waits until all nodes are reachable managers. Call it after every fault is healed.
   *
   * @param demoted the machines that may be workers
   */
  void settle(List<Integer> demoted) {
    for (int host : demoted) {
      eventually("the promotion of machine " + host)
          .until(
              () -> swarm.allBut(host).stream().anyMatch(by -> setRole(host, "manager", by, LONG)));
    }
    eventually("all are reachable managers")
        .until(() -> swarm.managers().stream().allMatch(this::seesAllAsManagers));
  }

  private boolean seesAllAsManagers(int asked) {
    return swarm.nodesAt(asked).values().stream()
        .allMatch(node -> node.at("/ManagerStatus/Reachability").asText().equals("reachable"));
  }
}
