package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import dev.waggle.it.compat.WaggleSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/operation/upgrading.md} with the shop that the released tutorial leaves:
 * built images, a moved volume, HTTPS, alerts and backups. Visitors and a clerk use it all the
 * time.
 */
@Timeout(5400)
class ShopUpgradeIT {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final String SITE = "shop.test";
  private static final String DEPLOY = "waggle stack deploy --resolve-image never";
  private static final String BACKUP = "waggle stack run --rm backup ";
  private static final String PSQL = "waggle stack exec -T db psql -U postgres -qAt -c ";

  /** Prints the number of each order that the database has acknowledged. */
  private static final String CLERK =
      """
      services:
        clerk:
          image: postgres:18.7-alpine
          init: true
          entrypoint: [sh, -c]
          command:
            - export PGPASSWORD=$$(cat /run/secrets/db_password);
              while sleep 1; do psql -h db -U postgres -qAtc "insert into orders (item) values ('tea') returning id"; done
          secrets: [db_password]
      """;

  @TempDir private static Path home;
  private final Hosts hosts = Swarms.hosts("upgr", "10.55.78");
  private final WaggleBuild released = Swarms.released();
  private final WaggleSwarm nodes = new WaggleSwarm(hosts, released);
  private final String recipes = released.script().resolveSibling("../examples").toString();
  @AutoClose private final ExampleSwarm example = new ExampleSwarm(FaultSwarm.of(nodes, 3, 0));
  @AutoClose private Pebble ca;
  @AutoClose private Webhook webhook;

  @Test
  void no_visitor_and_no_order_is_lost() throws IOException {
    setUpRecipes();
    deployShop();
    String snapshot = old(BACKUP + "list | grep postgres.dump | cut -c -8");
    String first = databaseMachine();
    String second = hosts.name(first.equals(hosts.name(2)) ? 3 : 2);
    old("waggle volume move --yes shop_data " + second);
    Files.writeString(home.resolve("shop/compose.override.yaml"), CLERK);
    release("Second");

    try (Visitors visitors = new Visitors(ca, SITE, ALL)) {
      for (int host : ALL) {
        upgrade(host);
        if (host == 2) {
          release("Third");
        }
        visitors.assertAllServed("the upgrade of machine " + host);
      }
      run("waggle stack plan --resolve-image never --exit-code");
      run("waggle stack rollback");
      assertPage("Second");
      visitors.assertAllServed("a rollback to an image of the released version");
      upgradeRecipes();
      visitors.assertAllServed("the upgrade of the recipes");
      upgradeProject();
      visitors.assertAllServed("the upgrade of the project");
    }
    List<String> acknowledged = run("docker service logs --raw shop_clerk").lines().toList();
    run("waggle stack stop clerk");
    assertThat(acknowledged).as("the clerk's output").hasSizeGreaterThan(60);
    assertThat(orders()).containsAll(acknowledged);
    assertThat(databaseMachine()).isEqualTo(second);

    run("waggle volume rm --yes --old --node " + first + " shop_data");
    run("waggle volume move --yes shop_data " + first);
    assertThat(orders()).containsAll(acknowledged);
    run(BACKUP + "restore --replace " + snapshot);
    assertThat(orders()).containsExactly("1");
  }

  private List<String> orders() {
    return run(PSQL + "'select id from orders'").lines().toList();
  }

  private void setUpRecipes() throws IOException {
    example.loadHttps();
    example.load(
        ALL, "postgres:18.7-alpine", "prom/prometheus:v3.13.5", "prom/alertmanager:v0.33.1");
    example.load(List.of(1), "python:3.14-alpine", "restic/restic:0.19.1", "rest-server:local");
    ca = Pebble.start(hosts, home.resolve("ca"), Duration.ofDays(90));
    ca.pointOnlyForTheCa(SITE, 1);
    webhook = Webhook.start(hosts, home);
    example.engine(1).run("cp -rL %s/shop %s".formatted(recipes, home));
    old(ca.setup("me@" + SITE).replace(ExampleSwarm.EXAMPLES.toString(), recipes));
    old(
        "%s/alerts/setup http://%s/cgi-bin/hook?alerts"
            .formatted(recipes, hosts.address(Pebble.OUTSIDE)));
  }

  private void deployShop() throws IOException {
    example.startBucket("");
    Files.write(
        home.resolve("shop/.env"),
        List.of("SITE=" + SITE, "DB_PASSWORD=word", "COMPOSE_PROFILES=backup"));
    Files.write(
        home.resolve("shop/backup.env"),
        List.of(
            "RESTIC_REPOSITORY=rest:http://" + example.bucket() + "/shop", "RESTIC_PASSWORD=word"));
    release("First");
    old(
        PSQL
            + "\"create table if not exists orders (id serial, item text); insert into orders (item) values ('tea')\"");
    old(BACKUP + "now");
  }

  private void release(String heading) {
    old("echo " + heading + " >site/index.html; " + DEPLOY);
    assertPage(heading);
  }

  private void upgrade(int host) {
    List<String> before = containers();
    nodes.end(host, "TERM");
    nodes.install(host, Swarms.present());
    nodes.launch(host);
    nodes.awaitAnswer(host);
    example.swarm().awaitHealthy();
    assertThat(containers()).isEqualTo(before);
  }

  /** Without arguments both keep the earlier choices. */
  private void upgradeRecipes() throws IOException {
    String pageAndChain = ca.visit(SITE, 1).required();
    run(ExampleSwarm.EXAMPLES + "/https/setup");
    Files.delete(home.resolve("alerts"));
    run(ExampleSwarm.EXAMPLES + "/alerts/setup");
    assertThat(home.resolve("alerts")).content().contains("Alerts will arrive here");
    assertThat(ca.visit(SITE, 1).required()).isEqualTo(pageAndChain);
    example.node(1).await("waggle site ls || true", "https://" + SITE, " 200 ");
  }

  private void upgradeProject() {
    run("cp -r " + ExampleSwarm.EXAMPLES + "/backup .; echo Fourth >site/index.html");
    assertThat(run(DEPLOY)).containsPattern("https://" + SITE + " +200");
    assertPage("Fourth");
    assertThat(run(BACKUP + "verify")).as("the released job's snapshot").contains("Verified");
    run(BACKUP + "now");
    assertThat(run(BACKUP + "verify")).contains("public.orders");
  }

  private void assertPage(String heading) {
    for (int host : ALL) {
      eventually("the page at machine " + host)
          .untilAsserted(() -> assertThat(ca.visit(SITE, host).required()).startsWith(heading));
    }
  }

  /** Leaves out the cron job, which may run at any time. */
  private List<String> containers() {
    return ALL.stream()
        .flatMap(host -> example.engine(host).run("docker ps --format '{{.Names}}'").lines())
        .filter(name -> !name.startsWith("shop_backup"))
        .sorted()
        .toList();
  }

  private String databaseMachine() {
    return run("docker service ps -f desired-state=running --format '{{.Node}}' shop_db");
  }

  /** Runs a line in the project, with the released command. */
  private String old(String line) {
    return run(
        "export WAGGLE_HOME=%s PATH=%s:$PATH; %s"
            .formatted(released.node(), released.script().getParent(), line));
  }

  private String run(String line) {
    return example.node(1).run("cd " + home + "/shop; " + line);
  }
}
