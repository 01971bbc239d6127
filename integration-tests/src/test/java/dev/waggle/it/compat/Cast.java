package dev.waggle.it.compat;

import java.util.List;
import java.util.stream.Stream;

/**
 * Maps the names that {@link SeedArticle} uses to the three machines. Elections are not
 * deterministic, so a name may move from one machine to another.
 */
final class Cast {
  private final Swarm swarm;
  private final CommandRecorder recorder;
  private int swarm1 = 1;
  private int swarm2 = 2;
  private int swarm3 = 3;

  Cast(Swarm swarm, CommandRecorder recorder) {
    this.swarm = swarm;
    this.recorder = recorder;
    name(swarm1, swarm2, swarm3);
  }

  int swarm1() {
    return swarm1;
  }

  int swarm2() {
    return swarm2;
  }

  int swarm3() {
    return swarm3;
  }

  List<Integer> all() {
    return List.of(swarm1, swarm2, swarm3);
  }

  /** Assigns the names swarm1, swarm2 and swarm3 to these machines. */
  void name(int first, int second, int third) {
    swarm1 = first;
    swarm2 = second;
    swarm3 = third;
    recorder.nameMachines(all());
  }

  /** The machine's own host name. */
  String nameOf(int host) {
    return swarm.hosts().name(host);
  }

  void powerOff(int host) {
    swarm.powerOff(host);
  }

  void powerOn(int host) {
    swarm.powerOn(host);
  }

  /** Returns whether tasks on machines that stayed on must keep running. */
  boolean keepsSurvivingTasks() {
    return swarm.keepsSurvivingTasks();
  }

  /** Returns the leader's machine according to the manager {@code asked}. */
  int leader(int asked) {
    Table nodes = Table.of(recorder.docker(asked, "node ls").required());
    String leader = Views.row(nodes, "MANAGER STATUS", "Leader").get("HOSTNAME");
    return all().stream()
        .filter(host -> nameOf(host).equals(leader))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no machine is named " + leader));
  }

  /** Returns the running containers that the machine's own engine lists. */
  List<String> containersOf(int host) {
    Client engine = new Client(swarm.hosts().engineSocket(host));
    return engine.docker("ps -q --no-trunc").required().lines().sorted().toList();
  }

  /** The observed states of a machine's tasks in a table of {@code service ps}. */
  Stream<String> statesAt(Table tasks, int host) {
    return Views.at(tasks, nameOf(host));
  }

  /** Returns whether all nodes are ready and have these manager statuses, given sorted. */
  static boolean allReady(Table nodes, String... statuses) {
    return statuses(nodes).equals(List.of(statuses))
        && nodes.column("STATUS").stream().allMatch("Ready"::equals);
  }

  static List<String> statuses(Table nodes) {
    return nodes.column("MANAGER STATUS").stream().sorted().toList();
  }
}
