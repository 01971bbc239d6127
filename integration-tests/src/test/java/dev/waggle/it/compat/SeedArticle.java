package dev.waggle.it.compat;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;

/**
 * "Setting up your own Docker swarm", an article of 2016: three machines, a service that is scaled,
 * a machine that is powered off, one that is drained. Every command of it is here, in its order,
 * with a few more queries and invalid commands.
 *
 * <p>Differences from the article: the machines have no internet access, so the service pings
 * itself; either manager may win the election after a restart, so swarm2 then names whichever
 * machine leads.
 */
final class SeedArticle {
  private static final String CREATE =
      "service create --replicas 5 --name helloworld alpine ping 127.0.0.1";

  private final CommandRecorder recorder;
  private final Cast cast;
  private final Tasks tasks;
  private final boolean countsLost;

  SeedArticle(Swarm swarm, Transcript transcript) {
    this.recorder = new CommandRecorder(swarm, transcript);
    this.cast = new Cast(swarm, recorder);
    this.tasks = new Tasks(recorder);
    this.countsLost = swarm.countsLostTasks();
  }

  /** Runs the article on machines that are up and in no swarm. */
  void play() {
    initializeSwarm();
    createService();
    inspectInside();
    new LostMajority(cast, recorder).play();
    addThirdManager();
    scaleWithFaultTolerance();
    losesItsLeader();
    drain();
    bringBack();
    leave();
  }

  private void initializeSwarm() {
    recorder.run("in no swarm: node ls", cast.swarm1(), "node ls");
    recorder.run("in no swarm: service ls", cast.swarm1(), "service ls");
    recorder.run("in no swarm: join-token", cast.swarm1(), "swarm join-token manager");
    recorder.run("init", cast.swarm1(), "swarm init");
    recorder.run("one manager", cast.swarm1(), "node ls", Views.NODES);
    recorder.run("init again", cast.swarm1(), "swarm init");
    join("second manager", cast.swarm1(), cast.swarm2());
    recorder.run("two managers", cast.swarm2(), "node ls", Views.NODES);
    recorder.run("no service yet", cast.swarm2(), "service ls");
  }

  /** Runs the command that {@code swarm join-token} prints on the joining machine. */
  private void join(String title, int asked, int joining) {
    Command.Answer told = recorder.run(title + ": token", asked, "swarm join-token manager");
    String command =
        told.required()
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith("docker swarm join "))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no command to join in " + told));
    recorder.run(title + ": join", joining, command.substring("docker ".length()));
  }

  private void createService() {
    recorder.run("create, with its progress", cast.swarm2(), CREATE, Views.PROGRESS);
    tasks.awaitReplicas("five run: service ls", cast.swarm2(), "5/5");
    tasks.await("five run: service ps", cast.swarm1(), 5);
    recorder.run("create a second time", cast.swarm1(), CREATE.replace("create", "create -d"));
    recorder.run("a wrong name", cast.swarm2(), "service inspect --pretty nothing-here");
    recorder.run("a wrong number", cast.swarm2(), "service scale helloworld=many");
    recorder.run("a number below zero", cast.swarm2(), "service scale -d helloworld=-1");
    recorder.run(
        "a wrong availability",
        cast.swarm2(),
        "node update --availability gone " + cast.nameOf(cast.swarm1()));
    recorder.run("remove the leader", cast.swarm2(), "node rm " + cast.nameOf(cast.swarm1()));
  }

  private void inspectInside() {
    int swarm2 = cast.swarm2();
    String container = "$(docker ps -q --filter name=helloworld | head -n 1)";
    recorder.run("a task's container", swarm2, "inspect " + container, Views.CONTAINER);
    recorder.run(
        "containers of a machine",
        swarm2,
        "ps --format '{{.Image}} {{.Command}} {{.Names}}'",
        Views.DISTINCT);
    recorder.shell(
        "input with an end",
        swarm2,
        "printf 'one\\ntwo\\n' | docker run --rm -i --network none alpine sh -c 'cat; echo end'");
    recorder.shell(
        "input of a second process", swarm2, "printf typed | docker exec -i " + container + " cat");
    recorder.shell("exit code", swarm2, "docker exec " + container + " sh -c 'exit 7'");
    recorder.shell("logs of a container", swarm2, "docker logs " + container + " | head -n 1");
    recorder.shell(
        "copies",
        swarm2,
        ("docker cp %1$s:/etc/passwd - | tar -xO | tee /dev/stderr | docker exec -i %1$s sh -c"
                + " 'cat >/tmp/copy'; docker cp %1$s:/tmp/copy - | tar -xO")
            .formatted(container));
  }

  private void addThirdManager() {
    join("third manager", cast.swarm2(), cast.swarm3());
    recorder.run("three managers", cast.swarm3(), "node ls", Views.NODES);
    recorder.run("service rm", cast.swarm2(), "service rm helloworld");
    recorder.run("no tasks of what is gone", cast.swarm1(), "service ps helloworld");
    recorder.awaitQuiet("no container is left", cast.all());
    recorder.run("no service", cast.swarm2(), "service ls");
  }

  private void scaleWithFaultTolerance() {
    recorder.run("create again", cast.swarm1(), CREATE.replace("create", "create -d"));
    tasks.await("five run again", cast.swarm1(), 5);
    recorder.run("scale to ten", cast.swarm1(), "service scale helloworld=10", Views.PROGRESS);
    tasks.await("ten run", cast.swarm1(), 10);
  }

  private void losesItsLeader() {
    int leader = cast.leader(cast.swarm1());
    List<Integer> others = cast.all().stream().filter(host -> host != leader).toList();
    cast.powerOff(leader);
    recorder.awaitTable(
        "another leader", others.get(0), "node ls", nodes -> isDown(nodes, cast.nameOf(leader)));
    int next = cast.leader(others.get(0));
    cast.name(leader, next, others.get(0) == next ? others.get(1) : others.get(0));
    recorder.run("one of three is off: node ls", cast.swarm2(), "node ls", Views.NODES);
    tasks.await("one of three is off: service ps", cast.swarm2(), 10);
    tasks.recordReplicas(
        "one of three is off: service ls",
        cast.swarm2(),
        cast.nameOf(cast.swarm1()),
        10,
        countsLost);
  }

  private static boolean isDown(Table nodes, String name) {
    return nodes.column("STATUS").stream()
            .sorted()
            .toList()
            .equals(List.of("Down", "Ready", "Ready"))
        && Views.row(nodes, "HOSTNAME", name).get("STATUS").equals("Down")
        && Cast.statuses(nodes).equals(List.of("Leader", "Reachable", "Unreachable"));
  }

  private void drain() {
    String swarm2 = cast.nameOf(cast.swarm2());
    String swarm3 = cast.nameOf(cast.swarm3());
    recorder.run("drain", cast.swarm3(), "node update --availability drain " + swarm3);
    recorder.await(
        "drained: service ps",
        cast.swarm2(),
        "service ps helloworld",
        Views.TASKS,
        table ->
            Views.running(table).equals(Map.of(swarm2, 10L))
                && cast.statesAt(table, cast.swarm3()).allMatch(s -> s.startsWith("Shutdown")));
    recorder.shell(
        "drained: all elsewhere",
        cast.swarm2(),
        "docker service ps helloworld | grep " + swarm2 + " | wc -l");
    recorder.run("drained: node ls", cast.swarm2(), "node ls", Views.NODES);
    recorder.run("scale to one", cast.swarm2(), "service scale helloworld=1", Views.PROGRESS);
    recorder.await(
        "one runs, and what was",
        cast.swarm2(),
        "service ps helloworld",
        Views.SINGLE_TASKS,
        table ->
            Tasks.allRun(table, 1)
                && table.column("DESIRED STATE").stream().noneMatch("Remove"::equals));
    tasks.recordReplicas(
        "one runs: service ls", cast.swarm2(), cast.nameOf(cast.swarm1()), 1, countsLost);
    recorder.shell(
        "one runs: where",
        cast.swarm2(),
        "docker service ps helloworld | grep " + swarm2 + " | grep -v Shutdown | wc -l");
  }

  private void bringBack() {
    cast.powerOn(cast.swarm1());
    recorder.await(
        "all three are on",
        cast.swarm2(),
        "node ls",
        Views.NODES,
        nodes -> Cast.allReady(nodes, "Leader", "Reachable", "Reachable"));
    recorder.run("scale to twenty", cast.swarm2(), "service scale helloworld=20", Views.PROGRESS);
    tasks.awaitReplicas("twenty run", cast.swarm2(), "20/20");
    recorder.shell("ten each", cast.swarm3(), distribution());
    recorder.run(
        "active", cast.swarm3(), "node update --availability active " + cast.nameOf(cast.swarm3()));
    recorder.run("scale to thirty", cast.swarm3(), "service scale helloworld=30", Views.PROGRESS);
    tasks.awaitReplicas("thirty run", cast.swarm3(), "30/30");
    recorder.shell("ten each of three", cast.swarm3(), distribution());
  }

  /** Returns the article's task count command, without the names, whose order may vary. */
  private String distribution() {
    String names = cast.all().stream().map(cast::nameOf).collect(joining("|"));
    return "docker service ps -f desired-state=running helloworld | grep -E '"
        + names
        + "' | awk '{print $4}' | sort | uniq -c | sort -k 2 | awk '{print $1}'";
  }

  private void leave() {
    recorder.run("leave, refused", cast.swarm3(), "swarm leave");
    recorder.run("leave", cast.swarm3(), "swarm leave --force");
    recorder.run("left", cast.swarm3(), "node ls");
    recorder.awaitQuiet("a machine that left has no container", List.of(cast.swarm3()));
    recorder.run("service rm at the end", cast.swarm2(), "service rm helloworld");
    recorder.run("leave, the second", cast.swarm1(), "swarm leave --force");
    recorder.run("leave, the last", cast.swarm2(), "swarm leave --force");
    recorder.awaitQuiet("nothing is left", List.of(cast.swarm1(), cast.swarm2()));
  }
}
