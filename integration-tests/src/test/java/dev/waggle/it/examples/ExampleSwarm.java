package dev.waggle.it.examples;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A swarm for an example. Its machines have no route out, so they get stand-ins for images. */
public record ExampleSwarm(FaultSwarm swarm) implements AutoCloseable {
  static final Path EXAMPLES = Path.of("../examples").toAbsolutePath().normalize();

  /** The first use of a stand-in downloads its programs. */
  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(15);

  /** Starts the swarm. Its first machines are the managers. */
  static ExampleSwarm of(String prefix, String network, int managers, int workers)
      throws IOException {
    Hosts.require("micromamba", "curl");
    return new ExampleSwarm(
        FaultSwarm.of(Swarms.ofWaggle(Swarms.hosts(prefix, network)), managers, workers));
  }

  /** Loads images of {@code tools/stand-in} on these machines. No other tag can be pulled. */
  public void load(List<Integer> machines, String... images) {
    machines.forEach(host -> load(hosts(), host, images));
  }

  public static void load(Hosts hosts, int host, String... images) {
    String line =
        "tools/stand-in %s | docker -H unix://%s load"
            .formatted(String.join(" ", images), hosts.engineSocket(host));
    new Command(List.of("bash", "-o", "pipefail", "-c", line), Map.of())
        .run(LOAD_TIMEOUT)
        .required();
  }

  /** Loads the images of the example {@code https} on all machines. */
  public void loadHttps() {
    load(swarm.machines(), "traefik:v3.7.20", "goacme/lego:v4.35.2", "haproxy:3.2.27-alpine");
  }

  /** Starts a server for restic on the first machine, with these options of {@code docker run}. */
  void startBucket(String options) {
    engine(1).run(bucketCommand(options));
  }

  public String bucketCommand(String options) {
    return "docker run -d --network host %s rest-server:local --no-auth --listen %s"
        .formatted(options, bucket());
  }

  /** Returns the address of the server for restic. */
  public String bucket() {
    return hosts().address(1, 8000);
  }

  /** Runs a command in the machine's member of the shop's database. */
  public String inMember(int host, String command) {
    return engine(host).run("docker exec \"$(docker ps -qf 'name=shop_pg\\.')\" " + command);
  }

  /** Returns the machine with the shop's primary. Each of the machines must run a member. */
  public int primary(List<Integer> machines) {
    return machines.stream()
        .filter(host -> inMember(host, "psql -Atc 'select pg_is_in_recovery()'").equals("f"))
        .findFirst()
        .orElseThrow();
  }

  /** Empties a machine that is off, from one that runs. The images stay: no registry has them. */
  public void empty(int host, int from) {
    String all = "cd %s; rm -rf w data/volumes data/containers data/network data/waggle-nodes";
    engine(from).run(all.formatted(hosts().directory(host)));
  }

  Hosts hosts() {
    return swarm.hosts();
  }

  /** Returns a shell on the machine whose commands speak to its node. */
  public Terminal node(int host) {
    return new Terminal(hosts(), host, swarm.nodes().socket(host));
  }

  /** Returns a shell on the machine whose commands speak to its engine. */
  Terminal engine(int host) {
    return Terminal.ofEngine(hosts(), host);
  }

  @Override
  public void close() {
    swarm.close();
  }
}
