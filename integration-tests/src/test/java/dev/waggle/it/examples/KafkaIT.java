package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static dev.waggle.it.examples.ClusterProject.DEPLOY;
import static dev.waggle.it.examples.ClusterProject.FILES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.it.chaos.FaultSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * {@code docs/guides/clusters.md} on three managers: peers that find each other before they are
 * healthy, and then real Kafka under faults in sequence. The gaps are printed, not asserted.
 */
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaIT {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final String AVAILABILITY = "docker node update --availability ";
  private static final String DESCRIBE =
      "waggle stack exec kafka /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092"
          + " --describe --topic orders";
  private static final Pattern IN_SYNC = Pattern.compile("Isr: \\d,\\d,\\d");
  private static final String ASK_SLOW = "timeout 5 wget -qO- http://%s/hostname || echo nothing";
  private static final String ASK_PORT = "curl -sm 3 --noproxy '*' %s/hostname || echo nothing";
  private static final String SLOW = "the-slow-one";

  @AutoClose private static ExampleSwarm example;
  private static FaultSwarm swarm;
  private static ClusterProject kafka;
  private static KafkaRecords records;
  private static boolean whole;

  @BeforeAll
  static void start() throws IOException {
    example = ExampleSwarm.of("kfk", "10.55.109", ALL.size(), 0);
    example.load(ALL, "apache/kafka:4.1.1");
    swarm = example.swarm();
  }

  @Test
  @Order(1)
  void two_services_that_need_each_other_start_on_two_machines() throws IOException {
    try (ClusterProject pair = ClusterProject.of(example, 1, "pair", "pair.yaml")) {
      assertThat(pair.run(DEPLOY)).contains("has converged");
    }
  }

  @Test
  @Order(2)
  void late_members_stay_listed_when_the_first_is_healthy() throws IOException {
    try (ClusterProject shop = ClusterProject.of(example, 1, "shop", "members.yaml")) {
      shop.run(DEPLOY + " --detach");
      shop.awaitReplicas("shop_app 1/3");
      String listed = "nslookup -type=a tasks.app. | grep -c \"^Address: \"";
      holds("all are listed", () -> shop.exec(2, "app", listed).equals("3"));
      String sixRequests = "for i in 1 2 3 4 5 6; do wget -qO- http://shop_app/hostname; done";
      assertThat(shop.exec(2, "app", sixRequests).lines()).hasSize(6).containsOnly("app-1");

      ALL.forEach(host -> shop.exec(host, "app", "touch /go"));
      shop.awaitReplicas("shop_app 3/3");
      assertThat(shop.run("waggle stack exec app nslookup -type=a tasks.app").lines())
          .filteredOn(line -> line.startsWith("Address: "))
          .hasSize(3);
    }
  }

  @Test
  @Order(3)
  void a_published_port_and_a_dependant_wait_for_health_but_a_peer_does_not() throws IOException {
    try (ClusterProject slow = ClusterProject.of(example, 1, "slow", "slow.yaml")) {
      slow.run(DEPLOY + " --detach");
      eventually("the name").until(() -> askSlow(slow, "slow").equals(SLOW));
      assertThat(askSlow(slow, "tasks.slow")).isEqualTo(SLOW);
      holds(
          "port and dependant wait",
          () ->
              !askPort(1).equals(SLOW)
                  && !askPort(2).equals(SLOW)
                  && slow.container(1, "dependant").isEmpty());

      slow.exec(2, "slow", "touch /go");
      eventually("the port").until(() -> askPort(1).equals(SLOW) && askPort(2).equals(SLOW));
      slow.awaitReplicas("slow_dependant 1/1");
    }
  }

  @Test
  @Order(4)
  void in_the_dialect_docker_a_peer_waits_for_health_too() throws IOException {
    try (ClusterProject slow = ClusterProject.of(example, 1, "docker", "slow.yaml")) {
      slow.run(DEPLOY + " --detach --dialect docker");
      eventually("the server")
          .until(() -> slow.exec(2, "slow", ASK_SLOW.formatted("127.0.0.1")).equals(SLOW));
      holds(
          "the names lead nowhere",
          () -> !askSlow(slow, "slow").equals(SLOW) && !askSlow(slow, "tasks.slow").equals(SLOW));

      slow.exec(2, "slow", "touch /go");
      eventually("the names")
          .until(
              () -> askSlow(slow, "slow").equals(SLOW) && askSlow(slow, "tasks.slow").equals(SLOW));
    }
  }

  @Test
  @Order(5)
  void separate_brokers_start_on_three_machines_but_a_release_stops_all() throws IOException {
    try (ClusterProject apart = ClusterProject.of(example, 1, "apart", "separate.yaml")) {
      assertThat(apart.run(DEPLOY)).contains("has converged");
      assertThat(ALL).noneMatch(host -> apart.container(host, "kafka-.").isEmpty());

      String plan = apart.run("RETENTION=72 " + DEPLOY);
      assertThat(ALL).allMatch(n -> plan.contains("No task of apart_kafka-" + n + " runs"));
    }
  }

  @Test
  @Order(6)
  void all_brokers_of_one_service_start_at_once() throws IOException {
    int client = swarm.allBut(swarm.leader()).getFirst();
    kafka = ClusterProject.of(example, client, "events", "kafka.yaml");
    Files.copy(FILES.resolve("load.yaml"), kafka.directory().resolve("compose.override.yaml"));
    Files.writeString(kafka.directory().resolve(".env"), "CLIENT=" + name(client) + "\n");
    assertThat(kafka.run(DEPLOY)).contains("has converged");
    records = new KafkaRecords(kafka);
    awaitWhole("the start");
  }

  @Test
  @Order(7)
  void a_release_replaces_each_broker() throws IOException {
    beginScene();
    List<String> before = brokers();
    kafka.run("echo RETENTION=72 >>.env; " + DEPLOY);
    assertThat(brokers()).doesNotContainAnyElementsOf(before);
    awaitWhole("a release");
    records.assertAllAreReadBack();
  }

  @Test
  @Order(8)
  void a_second_drain_waits() throws IOException {
    beginScene();
    int first = others().get(0);
    int second = others().get(1);
    kafka.run(AVAILABILITY + "drain " + name(first));
    eventually("the drain").until(() -> kafka.container(first, "kafka").isEmpty());
    List<String> before = brokers();
    kafka.run(AVAILABILITY + "drain " + name(second));
    kafka.await("waggle explain events_kafka", "the drain of " + name(second) + " waits");
    holds("no broker stops", () -> brokers().equals(before));
    records.awaitMore();
    records.report("a drain, and a second that waits");

    kafka.run(AVAILABILITY + "active " + name(first));
    eventually("the second drain").until(() -> kafka.container(second, "kafka").isEmpty());
    records.awaitMore();
    kafka.run(AVAILABILITY + "active " + name(second));
    awaitWhole("… the second drain, and both return");
  }

  @Test
  @Order(9)
  void a_machine_loses_power() throws IOException {
    beginScene();
    int leader = swarm.leader();
    int host = leader == kafka.desk() ? others().get(0) : leader;
    powerOff(host);
    records.report(host == leader ? "power cut of Waggle's leader" : "power cut");
    records.assertAllAreReadBack();
    swarm.nodes().powerOn(host);
    awaitWhole("… it returns");
  }

  @Test
  @Order(10)
  void a_lost_machine_is_replaced_by_an_empty_one() throws IOException {
    beginScene();
    int host = others().get(1);
    powerOff(host);
    List<Integer> survivors = swarm.allBut(host);
    List<String> before = survivors.stream().map(KafkaIT::broker).toList();
    kafka.run("docker node demote " + name(host));
    String pinned = "waggle volume ls | awk '/ " + name(host) + " +yes/ {print $1}'";
    kafka.run("for volume in $(" + pinned + "); do waggle volume reset --yes $volume; done");
    kafka.run("docker node rm " + name(host));
    records.report("a machine is lost");

    example.empty(host, kafka.desk());
    swarm.nodes().powerOn(host);
    swarm.join(host, kafka.desk());
    awaitWhole("… an empty one joins");
    assertThat(survivors).map(KafkaIT::broker).isEqualTo(before);
    records.assertAllAreReadBack();
  }

  private static String askSlow(ClusterProject project, String name) {
    return project.exec(1, "peer", ASK_SLOW.formatted(name));
  }

  private static String askPort(int host) {
    return example.engine(3).run(ASK_PORT.formatted(example.hosts().address(host, 8080)));
  }

  private static void holds(String what, Callable<Boolean> condition) {
    eventually(what)
        .during(Duration.ofSeconds(10))
        .pollInterval(Duration.ofSeconds(1))
        .until(condition);
  }

  private static void beginScene() {
    assumeTrue(whole, "an earlier scene has failed");
    whole = false;
  }

  /** Ends a scene, when Kafka can lose a machine again. */
  private static void awaitWhole(String event) throws IOException {
    swarm.awaitHealthy();
    kafka.awaitReplicas("events_kafka 3/3");
    records.awaitMore();
    eventually("all copies are in sync")
        .until(() -> IN_SYNC.matcher(kafka.run(DESCRIBE)).results().count() == 3);
    records.report(event);
    whole = true;
  }

  /** Returns when the machine is Down, and the others take records. */
  private static void powerOff(int host) throws IOException {
    example.hosts().powerOff(host);
    example.hosts().wipe(host);
    eventually("Down").until(() -> swarm.stateOf(host, kafka.desk()).equals("down"));
    records.awaitMore();
  }

  /** The machines without the producer. */
  private static List<Integer> others() {
    return swarm.allBut(kafka.desk());
  }

  private static String broker(int host) {
    return kafka.container(host, "kafka");
  }

  private static List<String> brokers() {
    return ALL.stream().map(KafkaIT::broker).toList();
  }

  private static String name(int host) {
    return example.hosts().name(host);
  }
}
