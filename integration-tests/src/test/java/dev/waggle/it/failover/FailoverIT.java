package dev.waggle.it.failover;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static dev.waggle.it.failover.Customers.FLOATING;
import static dev.waggle.it.failover.ReplicatedShop.ALL;
import static dev.waggle.it.failover.ReplicatedShop.DEPLOY;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.it.examples.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * The faults of {@code docs/guides/failover.md}, in sequence on one cluster: some mistakes show
 * only after an earlier fault. No acknowledged order may be missing, and no two primaries may
 * acknowledge. The gaps go to {@code target/failover.md}, and are not asserted.
 */
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FailoverIT {
  private static final Path REPORT = Path.of("target", "failover.md");
  private static final Manual MANUAL = new Manual("guides/failover.md");
  private static final String UPDATE = "docker service update --force --quiet ";
  private static final String WHAT_IF = "waggle explain --nodes";
  private static final String AVAILABILITY = "docker node update --availability ";

  private static final List<String> orders = new ArrayList<>();
  @AutoClose private static ReplicatedShop shop;
  private static boolean broken;

  @AutoClose private Customers customers;

  @BeforeAll
  static void setUp() throws IOException {
    Files.writeString(REPORT, "| event | measured |\n|---|---|\n");
    shop = ReplicatedShop.start();
  }

  @BeforeEach
  void beginToOrder() {
    assumeTrue(!broken, "an earlier scene has failed");
    broken = true;
    customers = new Customers(shop);
    customers.awaitOrders(ALL);
  }

  @AfterEach
  void no_order_is_missing() {
    if (customers != null) {
      customers.close();
      orders.addAll(customers.orders());
      shop.assertHas("select id, item from orders", orders);
      customers.assertOnePrimary();
    }
  }

  @Test
  @Order(1)
  void the_single_database_becomes_a_replicated_one() throws IOException {
    shop.sql("create table if not exists probes (id uuid)");
    pgbench("a single PostgreSQL");
    assertThat(shop.run(WHAT_IF)).containsOnlyOnce("https://shop.test stops");
    move("## From a single database", "COMPOSE_FILE=compose.replicated.yaml\n");
    assertThat(shop.run(1, "waggle stack rollback shop 1 --yes"))
        .contains("add --use-data shop_data");
    whole("the move to three members");
    assertThat(shop.run(MANUAL.commands("## Look at it").getFirst()))
        .contains("Leader", "Quorum Standby", "streaming", "Lag");
    assertThat(shop.run(WHAT_IF)).contains("shop_pg continues").doesNotContain(" stops: ");
    pgbench("three members");
  }

  @Test
  @Order(2)
  void an_update_replaces_each_member() throws IOException {
    List<String> before = members();
    shop.run(UPDATE + "shop_pg");
    assertThat(members()).doesNotContainAnyElementsOf(before);
    whole("a rolling update of `pg`");
  }

  /** It follows the update, because Patroni once looked for the members' old addresses. */
  @Test
  @Order(3)
  void the_primary_loses_power_and_the_address() throws IOException {
    try (FloatingAddress address = new FloatingAddress(shop)) {
      int host = address.claim();
      shop.makePrimary(host);
      customers.add(FLOATING, FloatingAddress.ADDRESS);
      customers.awaitOrders(List.of(FLOATING));
      List<Integer> others = new ArrayList<>(shop.avoid(host));
      others.add(FLOATING);
      String leads = shop.swarm().leader() == host ? ", and is Waggle's leader" : "";
      shop.powerOff(host);
      shop.awaitDown(host);
      gap("power cut of the primary, which has the floating address" + leads, others);
      shop.swarm().nodes().powerOn(host);
      whole("… it returns", others);
    }
  }

  @Test
  @Order(4)
  void the_cable_of_the_primary_is_pulled() throws IOException {
    int host = shop.primary();
    List<Integer> others = shop.avoid(host);
    shop.hosts().unplug(host);
    shop.awaitDown(host);
    gap("the primary's cable is pulled", others);
    shop.hosts().plug(host);
    whole("… it returns", others);
  }

  @Test
  @Order(5)
  void a_standby_that_is_cut_off_fails_the_check_and_heals() throws IOException {
    int primary = shop.primary();
    int host = shop.standby();
    List<Integer> others = shop.avoid(host);
    String name = shop.inMember(host, "hostname");
    shop.inMember(primary, "patronictl edit-config --force -q -p wal_keep_size=16MB");
    others.forEach(other -> shop.hosts().cut(host, other));
    shop.awaitDown(host);
    gap("a standby is cut off", others);
    assertThat(shop.run(1, "waggle stack run --rm -e PATIENCE=0 pg-check"))
        .contains("behind: " + name + ".");

    for (int segment = 0; segment < 5; segment++) {
      shop.inMember(
          primary,
          "psql -c 'insert into probes values (null)' -c 'select pg_switch_wal()' -c checkpoint");
    }
    others.forEach(other -> shop.hosts().mend(host, other));
    whole("… it returns too far behind, and copies the database", others);
    assertThat(shop.run("docker service logs shop_pg")).contains(name + " is too far behind");
    shop.inMember(primary, "patronictl edit-config --force -q -p wal_keep_size=1GB");
  }

  @Test
  @Order(6)
  void a_second_drain_waits() throws IOException {
    int first = shop.primary();
    List<Integer> others = shop.avoid(first);
    shop.run(AVAILABILITY + "drain " + name(first));
    eventually("the drain").until(() -> shop.member(first).isEmpty());
    gap("drain of the primary", others);

    int second = others.get(0);
    List<Integer> last = others.subList(1, 2);
    List<String> before = members();
    shop.run(AVAILABILITY + "drain " + name(second));
    assertStay(before);
    gap("a second drain waits", last);

    shop.run(AVAILABILITY + "active " + name(first));
    eventually("the second drain").until(() -> shop.member(second).isEmpty());
    gap("… and goes on when the first has ended", last);
    shop.run(AVAILABILITY + "active " + name(second));
    whole("… both are back", last);
  }

  @Test
  @Order(7)
  void an_update_waits_while_a_machine_is_away() throws IOException {
    int host = shop.standby();
    List<Integer> others = shop.avoid(host);
    shop.powerOff(host);
    shop.awaitDown(host);
    gap("power cut of a standby", others);

    List<String> before = others.stream().map(shop::member).toList();
    shop.run(UPDATE + "--detach shop_pg");
    eventually("no member stops")
        .during(Duration.ofSeconds(20))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> others.stream().map(shop::member).toList().equals(before));
    gap("an update waits meanwhile", others);

    shop.swarm().nodes().powerOn(host);
    shop.await("docker service inspect -f '{{.UpdateStatus.State}}' shop_pg", "completed");
    assertThat(members()).doesNotContainAnyElementsOf(before);
    whole("… and goes on when the machine returns", others);
  }

  @Test
  @Order(8)
  void a_machine_is_lost_and_a_member_crashes_before_it_is_replaced() throws IOException {
    int host = shop.primary();
    List<Integer> others = shop.avoid(host);
    shop.powerOff(host);
    shop.awaitDown(host);
    shop.run("docker node demote %s; docker node rm --force %1$s".formatted(name(host)));
    gap("the primary's machine is lost", others);

    int crashed = others.get(1);
    String member = shop.inMember(crashed, "hostname");
    shop.engine(crashed).run("docker kill " + shop.member(crashed));
    gap("a second member crashes meanwhile", others);
    assertThat(shop.inMember(crashed, "hostname")).as("who has its node").isEqualTo(member);

    shop.empty(host, crashed);
    shop.swarm().nodes().powerOn(host);
    shop.swarm().join(host, others.get(0));
    whole("… an empty machine joins", others);
  }

  @Test
  @Order(9)
  void all_machines_lose_power_and_what_was_not_synced() throws IOException {
    List<Path> canaries =
        ALL.stream().map(host -> shop.hosts().directory(host).resolve("data/canary")).toList();
    for (Path canary : canaries) {
      Files.writeString(canary, "not synced");
    }
    shop.hosts().blackoutAndWipe();
    assertThat(canaries).as("a disk forgot").anyMatch(canary -> canary.toFile().length() == 0);
    ALL.forEach(shop.swarm().nodes()::launch);
    whole("power cut of all three, with the machines' start");
  }

  @Test
  @Order(10)
  void a_release_from_another_manager_restarts_no_member() throws IOException {
    List<String> before = members();
    shop.avoid(1);
    shop.loadBases();
    shop.run("echo '<!-- a release -->' >>site/index.html; " + DEPLOY);
    assertThat(members()).isEqualTo(before);
    whole("a release of the application");
  }

  @Test
  @Order(11)
  void the_database_becomes_a_single_one_again() throws IOException {
    move("## Back to a single database", "COMPOSE_FILE=compose.yaml\n");
    gap("the move back", ALL);
    assertThat(shop.run("docker service ls")).doesNotContain("shop_pg");
    broken = false;
  }

  /** Runs the manual's steps. The editor stands for the change of the files. */
  private void move(String heading, String files) throws IOException {
    shop.startBucket();
    customers.stopProbes(); // the manual stops all that writes
    for (String line : MANUAL.commands(heading)) {
      if (line.startsWith("vi ")) {
        Files.writeString(
            shop.project().resolve(".env"),
            "SITE=shop.test\nDB_PASSWORD=secret\nBACKUP=1d\n" + files);
      } else {
        shop.run(line.replace("waggle stack deploy", DEPLOY));
      }
    }
    customers.startProbes();
  }

  /** Measures in a database of its own. */
  private void pgbench(String subject) throws IOException {
    customers.close();
    String output =
        shop.client(
            """
            bash -ec 'psql -qc "create database bench"; pgbench -qis 8 bench
              for clients in 1 8; do pgbench -c $clients -T 15 bench; done; psql -qc "drop database bench"'\
            """);
    Matcher result =
        Pattern.compile("(?s)clients: (\\d+).*?average = (\\S+ ms).*?tps = (\\d+)").matcher(output);
    while (result.find()) {
      report(
          "`pgbench -c %s`, %s".formatted(result.group(1), subject),
          result.group(3) + " a second, " + result.group(2) + " each");
    }
    orders.addAll(customers.orders());
    customers = new Customers(shop);
    customers.awaitOrders(ALL);
  }

  private static String name(int host) {
    return shop.hosts().name(host);
  }

  private static List<String> members() {
    return ALL.stream().map(shop::member).toList();
  }

  private static void assertStay(List<String> members) {
    eventually("no member stops")
        .during(Duration.ofSeconds(20))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> members().equals(members));
  }

  private void whole(String event) throws IOException {
    whole(event, ALL);
  }

  /** Ends a scene, when the shop can lose a machine again. */
  private void whole(String event, List<Integer> machines) throws IOException {
    shop.awaitWhole();
    gap(event, machines);
    customers.awaitProbe();
    broken = false;
  }

  /**
   * Waits until these machines take orders, and reports the longest time in which one took none.
   */
  private void gap(String event, List<Integer> machines) throws IOException {
    report(event, "%.1f s".formatted(customers.awaitOrders(machines).toMillis() / 1000.0));
  }

  private static void report(String event, String measured) throws IOException {
    String row = "| " + event + " | " + measured + " |\n";
    System.out.print(row);
    Files.writeString(REPORT, row, CREATE, APPEND);
  }
}
