package dev.waggle.it.compat;

import java.util.List;

/**
 * Powers off one of two managers. Every command must fail within seconds with the same message, and
 * containers must keep running. The swarm must recover when the machine is on again.
 */
final class LostMajority {
  private static final String NO_LEADER = "The swarm does not have a leader.";

  private final Cast cast;
  private final CommandRecorder recorder;
  private final Tasks tasks;

  LostMajority(Cast cast, CommandRecorder recorder) {
    this.cast = cast;
    this.recorder = recorder;
    this.tasks = new Tasks(recorder);
  }

  /** Runs the scenario. Expects five helloworld tasks on two machines, and swarm1 as leader. */
  void play() {
    Table before = tasks.shown(cast.swarm2());
    long lost = cast.statesAt(before, cast.swarm1()).count();
    List<String> containers = cast.containersOf(cast.swarm2());
    cast.powerOff(cast.swarm1());
    recorder.awaitAnswer(
        "without a leader: node ls",
        cast.swarm2(),
        "node ls",
        answer -> answer.errors().contains(NO_LEADER));
    everythingIsRefused();
    recorder.note(
        "containers run on without a leader", cast.containersOf(cast.swarm2()).equals(containers));
    cast.powerOn(cast.swarm1());
    allIsWell(lost);
  }

  private void everythingIsRefused() {
    refused("service ls", "service ls");
    refused("service ps", "service ps helloworld");
    refused("service inspect", "service inspect helloworld");
    refused("service create", "service create -d --name other alpine ping 127.0.0.1");
    refused("service scale", "service scale -d helloworld=3");
    refused("service rm", "service rm helloworld");
    String self = cast.nameOf(cast.swarm2());
    refused("node inspect", "node inspect --pretty " + self);
    refused("node update", "node update --availability drain " + self);
    refused("join-token", "swarm join-token worker");
    refused("leave", "swarm leave");
    refused(
        "info",
        "info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}} {{.Swarm.Error}}'");
    recorder.run(
        "without a leader: the machine's own containers",
        cast.swarm2(),
        "ps --format '{{.Image}} {{.Command}}'",
        Views.DISTINCT);
  }

  private void refused(String what, String words) {
    recorder.runWithShortTimeout("without a leader: " + what, cast.swarm2(), words);
  }

  /** Waits until the swarm has recovered and has replaced the tasks of the lost machine. */
  private void allIsWell(long lost) {
    recorder.awaitTable(
        "a leader again",
        cast.swarm2(),
        "node ls",
        nodes -> Cast.allReady(nodes, "Leader", "Reachable"));
    recorder.awaitTable(
        "five tasks, and a successor for none but those that were lost",
        cast.swarm2(),
        "service ps helloworld",
        table ->
            Tasks.allRun(table, 5)
                && (!cast.keepsSurvivingTasks() || table.rows().size() == 5 + lost));
    recorder.await(
        "nothing was accepted: service ps",
        cast.swarm2(),
        "service ps --filter desired-state=running helloworld",
        Views.TASKS_ANYWHERE,
        table -> Tasks.allRun(table, 5));
    int leader = cast.leader(cast.swarm2());
    int other = leader == cast.swarm1() ? cast.swarm2() : cast.swarm1();
    cast.name(other, leader, cast.swarm3());
    recorder.run("nothing was accepted: node ls", cast.swarm2(), "node ls", Views.NODES);
    tasks.awaitReplicas("nothing was accepted: service ls", cast.swarm2(), "5/5");
  }
}
