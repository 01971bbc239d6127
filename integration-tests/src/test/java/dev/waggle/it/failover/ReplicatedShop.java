package dev.waggle.it.failover;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.it.data.Terminal;
import dev.waggle.it.examples.ExampleSwarm;
import dev.waggle.it.examples.Pebble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The example {@code shop} on three managers. Each engine has a disk that loses unsynced writes in
 * a blackout. With {@code -Dwaggle.keep=true} the swarm stays, and the next such run goes on with
 * it.
 */
final class ReplicatedShop implements AutoCloseable {
  static final List<Integer> ALL = List.of(1, 2, 3);
  static final String DEPLOY = "waggle stack deploy --resolve-image never";
  private static final boolean KEEP = Boolean.getBoolean("waggle.keep");

  private static final String PGBENCH =
      """
      services:
        pgbench:
          image: postgres:18-trixie
          profiles: [tools]
          environment: {PGHOST: db, PGUSER: postgres, PGPASSWORD: secret}
      """;

  private final ExampleSwarm example;

  /** The machine that takes the commands. It must be one that works. */
  private int desk = 1;

  private ReplicatedShop(FaultSwarm swarm) {
    example = new ExampleSwarm(swarm);
  }

  /** Deploys the shop with its single database. */
  static ReplicatedShop start() throws IOException {
    Hosts.require("micromamba", "mmdebstrap", "curl", "openssl", "wg", "mkfs.ext4", "losetup");
    Hosts hosts = Swarms.hosts("fail", "10.55.96");
    WaggleSwarm nodes = Swarms.ofWaggle(hosts);
    nodes.beforeLaunch(host -> {
      if (!Files.exists(hosts.directory(host).resolve("disk"))) {
        hosts.powerOff(host);
        hosts.addDisk(host, hosts.directory(host).resolve("data"), 12);
        hosts.powerOn(host);
      }
      return Map.of();
    });
    if (KEEP && Files.exists(nodes.socket(1))) {
      return new ReplicatedShop(FaultSwarm.kept(nodes, ALL.size()));
    }
    ReplicatedShop shop = new ReplicatedShop(FaultSwarm.of(nodes, ALL.size(), 0));
    try {
      shop.setUp();
      return shop;
    } catch (IOException | RuntimeException | AssertionError e) {
      shop.close();
      throw e;
    }
  }

  private void setUp() throws IOException {
    example.loadHttps();
    // The single database, and the client of these tests, may run anywhere.
    example.load(ALL, "postgres:18.7-alpine", "postgres:18-trixie");
    loadBases();
    example.load(List.of(1), "rest-server:local");
    engine(1).run("cp -rL ../examples/shop " + project());
    Files.writeString(project().resolve(".env"), "SITE=shop.test\nDB_PASSWORD=secret\nBACKUP=1d\n");
    Files.writeString(project().resolve("pgbench.yaml"), PGBENCH);
    Files.writeString(
        project().resolve("backup.env"),
        "RESTIC_REPOSITORY=rest:http://" + example.bucket() + "/shop\nRESTIC_PASSWORD=word\n");
    try (Pebble ca = Pebble.start(hosts(), authority(), Duration.ofDays(90))) {
      ca.pointOnlyForTheCa("shop.test", 1);
      example.node(1).run(ca.setup("me@shop.test"));
      run(DEPLOY);
      eventually("the certificate").until(() -> ca.visit("shop.test", 1).ok());
    }
  }

  /** Only a machine that builds has these. A failover must not need them. */
  void loadBases() {
    example.load(List.of(desk), "python:3.14-alpine", "restic/restic:0.19.1");
  }

  /** Its files outlive the faults, but its container may not. */
  void startBucket() {
    engine(1)
        .run(
            "docker start bucket || "
                + example.bucketCommand("--name bucket -v /srv/bucket:/data"));
  }

  FaultSwarm swarm() {
    return example.swarm();
  }

  Hosts hosts() {
    return swarm().hosts();
  }

  Terminal engine(int host) {
    return Terminal.ofEngine(hosts(), host);
  }

  Path project() {
    return hosts().directory(1).resolve("shop");
  }

  private Path authority() {
    return hosts().directory(1).resolve("ca");
  }

  String rootCertificate() {
    return authority().resolve("root.crt").toString();
  }

  /** Takes later commands to another machine than this one. Returns the others. */
  List<Integer> avoid(int host) {
    List<Integer> others = swarm().allBut(host);
    desk = others.getFirst();
    return others;
  }

  String run(String line) {
    return run(0, line);
  }

  /** Runs a command in the project's directory. */
  String run(int exit, String line) {
    return example.node(desk).run(exit, "cd " + project() + "; " + line);
  }

  void await(String line, String... words) {
    example.node(desk).await("cd " + project() + "; " + line, words);
  }

  /** Runs statements through {@code db}, whichever database that is. */
  String sql(String... statements) {
    StringBuilder line = new StringBuilder("psql -XqAt -v ON_ERROR_STOP=1");
    for (String statement : statements) {
      line.append(" -c \"").append(statement).append('"');
    }
    return client(line.toString());
  }

  String client(String command) {
    return run(
        "waggle stack run -c compose.yaml -c pgbench.yaml --resolve-image never --rm -T pgbench "
            + command);
  }

  void assertHas(String query, Collection<String> acknowledged) {
    Set<String> missing = new TreeSet<>(acknowledged);
    missing.removeAll(sql(query).lines().collect(Collectors.toSet()));
    assertThat(missing).as("acknowledged, but not in: " + query).isEmpty();
  }

  /** Runs a command in the machine's member. */
  String inMember(int host, String command) {
    return example.inMember(host, command);
  }

  /** Returns the id of the container of the machine's member, or nothing. */
  String member(int host) {
    return engine(host).run("docker ps -qf 'name=shop_pg\\.'");
  }

  /** Returns the primary's machine. All three members must run. */
  int primary() {
    return example.primary(ALL);
  }

  void empty(int host, int from) {
    example.empty(host, from);
  }

  void makePrimary(int host) {
    if (primary() != host) {
      inMember(host, "patronictl switchover --force --candidate " + inMember(host, "hostname"));
      awaitWhole();
    }
  }

  int standby() {
    return swarm().allBut(primary()).getFirst();
  }

  /** Waits until the shop can lose a machine again. */
  void awaitWhole() {
    swarm().awaitHealthy();
    await(
        "docker service ls --format '{{.Name}} {{.Replicas}}'",
        "shop_pg 3/3",
        "shop_db 3/3",
        "shop_web 3/3");
    await("waggle stack run --rm pg-check", "The primary has two standbys.");
  }

  void awaitDown(int host) {
    eventually("machine " + host + " is Down")
        .until(() -> swarm().stateOf(host, desk).equals("down"));
  }

  void powerOff(int host) {
    hosts().powerOff(host);
    hosts().wipe(host);
  }

  @Override
  public void close() {
    if (!KEEP) {
      example.close();
    }
  }
}
