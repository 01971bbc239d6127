package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** {@code examples/java} on three managers. Each test goes on from the one before. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class JavaExampleIT {
  private static final Manual GUIDE = new Manual("guides/java.md");
  private static final String DEPLOY = "waggle stack deploy --yes --resolve-image never";
  private static final Duration OUTAGE = Duration.ofSeconds(75);

  @AutoClose private static ExampleSwarm example;
  @AutoClose private static Pebble ca;
  @AutoClose private static Carts carts;
  private static Path project;

  /** The machine of the client and of the visitors' requests. No fault hits it. */
  private static int client = 1;

  private static int database;

  @BeforeAll
  static void setUp(@TempDir Path directory) throws IOException {
    Hosts.require("openssl", "dnsmasq", "wg");
    example = ExampleSwarm.of("java", "10.55.108", 3, 0);
    example.loadHttps();
    example.load(example.swarm().machines(), "postgres:18.7-alpine");
    example.load(List.of(client), "maven:3.10-eclipse-temurin-25", "eclipse-temurin:25-jre");
    ca = Pebble.start(example.hosts(), directory, Duration.ofDays(1));
    ca.pointOnlyForTheCa(Carts.SITE, client);
    example.node(client).run(ca.setup("me@cart.test"));
    project = directory.resolve("cart");
    example.node(client).run("cp -r ../examples/java " + project);
    type("printf 'SITE=%s\\nDB_PASSWORD=secret\\n' >.env".formatted(Carts.SITE));
  }

  @Test
  @Order(1)
  void replicas_that_start_at_once_form_one_cluster_on_the_stacks_network() {
    assertThat(type(DEPLOY)).contains("https://cart.test  200");
    eventually("the certificate").until(() -> ca.visit(Carts.SITE, client).ok());
    // The first time, the machine of the build has a head start.
    type("waggle stack stop app; waggle stack start app");
    carts = new Carts(ca);

    assertThat(example.swarm().machines())
        .map(host -> example.engine(host).run("docker logs $(docker ps -qf name=cart_app)"))
        .anyMatch(log -> log.contains("DG Size: 3"))
        .allMatch(log -> log.contains("Address: /10.0.200."))
        .noneMatch(log -> log.contains("is merging"));
    eventually("an answer of each replica").until(() -> carts.replicas().size() == 3);
    assertThat(carts.assertNoneLost("the start")).isEmpty();
    assertThat(carts.order()).startsWith("order 1 ");
  }

  @Test
  @Order(2)
  void a_release_loses_no_request_and_no_session() {
    List<String> old = tasks("cart_app", "");
    type("sed -i 's/<h1>Cart/<h1>Your cart/' src/main/webapp/index.html");

    assertThat(type(DEPLOY)).contains("https://cart.test  200").doesNotContain("was killed");

    assertThat(ca.visit(Carts.SITE, client).required()).contains("Your cart");
    assertThat(tasks("cart_app", "")).hasSize(3).doesNotContainAnyElementsOf(old);
    assertThat(carts.assertNoneLost("a release")).isEmpty();
  }

  @Test
  @Order(3)
  void the_guides_commands_dump_a_jvm_on_another_node() throws IOException {
    // The guide examines replica 2.
    int here = client;
    if (replicasAt(here).contains("cart_app.2")) {
      client = example.swarm().allBut(here).getFirst();
      example.load(List.of(client), "maven:3.10-eclipse-temurin-25");
    }
    try {
      assertThat(type(String.join("\n", GUIDE.commands("## Thread and heap dumps"))))
          .contains("Full thread dump", "Heap dump file created");
      assertThat(type("head -c 12 heap.hprof")).isEqualTo("JAVA PROFILE");
    } finally {
      client = here;
    }
  }

  @Test
  @Order(4)
  void no_replica_is_replaced_while_the_databases_machine_is_away() throws InterruptedException {
    database = machineOf("cart_db");
    List<Integer> others = example.swarm().allBut(database);
    moveClient(others.getFirst());
    List<String> survivors =
        others.stream().flatMap(host -> tasks("cart_app", at(host)).stream()).toList();
    assertThat(survivors).isNotEmpty();

    example.hosts().unplug(database);
    Instant back = Instant.now().plus(OUTAGE);
    try {
      others.forEach(host -> awaitHealth(host, "(unhealthy)"));
      carts.assertNoneLost("the outage");
      assertThat(carts.order()).contains("Your cart is kept");
      Thread.sleep(Math.max(0, Duration.between(Instant.now(), back).toMillis()));
      assertThat(type("waggle stack ps || true")).contains("kept, because cart_db is not ready");
    } finally {
      example.hosts().plug(database);
    }

    others.forEach(host -> awaitHealth(host, "(healthy)"));
    awaitThreeReplicas();
    assertThat(tasks("cart_app", "")).containsAll(survivors);
    eventually("an order").until(() -> carts.order().startsWith("order "));
    carts.assertNoneLost("the database's return");
  }

  @Test
  @Order(5)
  void a_drain_loses_no_request_and_no_session() {
    int drained = fullestWithoutDatabase();
    moveClient(database);
    type("docker node update --availability drain " + example.hosts().name(drained));

    eventually("an empty machine").until(() -> replicasAt(drained).isEmpty());
    awaitThreeReplicas();

    assertThat(carts.assertNoneLost("a drain")).isEmpty();
    type("docker node update --availability active " + example.hosts().name(drained));
  }

  @Test
  @Order(6)
  void a_power_cut_loses_no_session() {
    int lost = fullestWithoutDatabase();
    List<String> gone = tasks("cart_app", at(lost));
    assertThat(gone).isNotEmpty();
    System.out.println("the power cut ends " + replicasAt(lost));

    example.hosts().powerOff(lost);

    eventually("new tasks").until(() -> tasks("cart_app", "").stream().noneMatch(gone::contains));
    awaitThreeReplicas();
    carts.assertNoneLost("a power cut");
    assertThat(carts.order()).startsWith("order ");
  }

  private static void moveClient(int host) {
    client = host;
    carts.enterAt(host);
    carts.assertNoneLost("the move to machine " + host);
  }

  private static int fullestWithoutDatabase() {
    return example.swarm().allBut(database).stream()
        .max(Comparator.comparing(host -> replicasAt(host).lines().count()))
        .orElseThrow();
  }

  private static int machineOf(String service) {
    return example.swarm().machines().stream()
        .filter(host -> !tasks(service, at(host)).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private static void awaitThreeReplicas() {
    example
        .node(client)
        .await(
            "docker service ps -f desired-state=running --format {{.CurrentState}} cart_app | grep -c ^Running || true",
            "3");
  }

  private static void awaitHealth(int host, String health) {
    example.engine(host).await("docker ps -f name=cart_app --format {{.Status}}", health);
  }

  private static String replicasAt(int host) {
    return example.engine(host).run("docker ps -f name=cart_app --format {{.Names}}");
  }

  private static String at(int host) {
    return "-f node=" + example.hosts().name(host);
  }

  private static List<String> tasks(String service, String filter) {
    return type("docker service ps -q -f desired-state=running " + filter + " " + service)
        .lines()
        .toList();
  }

  private static String type(String line) {
    return example.node(client).run("cd " + project + "; " + line);
  }
}
