package dev.waggle.it.soak;

import static dev.waggle.it.soak.Site.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.chaos.HostRegistries;
import dev.waggle.it.compat.Command;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** The stack: deploys it, and says where its tasks run. */
final class Shop {
  /** The application's autoscaling minimum: one replica for each machine. */
  static final int REPLICAS = 5;

  /** The minute of the row that is written while Docker Compose runs {@code reports}. */
  static final long COMPOSE_MINUTE = 0;

  private final Site site;
  private final HostRegistries registry;
  private final String variables;
  private Release release = new Release(1, 1, 1);
  private int builds = 1;

  Shop(Site site, HostRegistries registry) {
    this.registry = registry;
    this.site = site;
    variables =
        "REGISTRY=%s LOGIN=%s DB_PASSWORD=%s"
            .formatted(registry.name(), registry.login(), UUID.randomUUID());
  }

  /** Runs {@code reports} with Docker Compose on the first machine. Only its volume stays. */
  void runByCompose() {
    site.onEngine(
        """
        export %s %s DOCKER_CONFIG=%s COMPOSE_PROJECT_NAME=shop &&
          docker-compose up -d --wait reports &&
          docker-compose run --rm -T tick -h reports -c 'create table ticks (at timestamptz default now())' \
            -c 'insert into ticks values (to_timestamp(%d))' </dev/null &&
          docker-compose down
        """
            .formatted(variables, release.variables(), registry.configuration(), COMPOSE_MINUTE));
  }

  /** Returns a value of the build's argument that gives a new image. */
  int nextBuild() {
    return ++builds;
  }

  /** Returns the release that must be serving the clients. */
  Release release() {
    return release;
  }

  void deploy(Release next) {
    release = next;
    stack(next.variables(), "deploy --yes shop").required();
  }

  /** Builds and deploys, and does not wait for the rollout. */
  void deployDetached(Release next) {
    stack(next.variables(), "deploy --yes --detach shop").required();
  }

  void rollBack(Release to) {
    release = to;
    stack("", "rollback --yes shop").required();
  }

  /** Deploys an application that cannot start. */
  Command.Answer deployBroken() {
    return stack(
        release.variables() + " MODULE=missing", "deploy --yes --rollback-on-failure shop");
  }

  /** As a job, whose return to an earlier build is never taken for an old copy. */
  private Command.Answer stack(String more, String words) {
    return site.waggle(variables + " CI=1 " + more, "stack " + words);
  }

  /** The machine of each running task of a service, by the task's id. */
  Map<String, Integer> running(String service, int asked) {
    Map<String, Integer> machines = new TreeMap<>();
    site.swarm()
        .nodesAt(asked)
        .forEach((host, node) -> machines.put(node.path("ID").asText(), host));
    Map<String, Integer> tasks = new TreeMap<>();
    String filter = "%7B%22service%22:%5B%22shop_" + service + "%22%5D%7D";
    for (JsonNode task : site.swarm().get(asked, "/tasks?filters=" + filter)) {
      if (task.at("/Status/State").asText().equals("running")
          && task.path("DesiredState").asText().equals("running")) {
        tasks.put(task.path("ID").asText(), machines.getOrDefault(task.path("NodeID").asText(), 0));
      }
    }
    return tasks;
  }

  /** Returns the machine of each running task of all services except jobs. */
  Map<String, Integer> running() {
    Map<String, Integer> tasks = new TreeMap<>();
    List.of("proxy", "app", "cache", "reports", "db", "pg")
        .forEach(service -> tasks.putAll(running(service, 1)));
    return tasks;
  }

  List<Integer> machinesOf(String service) {
    return running(service, 1).values().stream().sorted().toList();
  }

  void awaitRunning() {
    site.swarm().awaitHealthy();
    soon(
        "all tasks run",
        () -> {
          assertThat(machinesOf("proxy")).as("proxy").isEqualTo(site.swarm().machines());
          assertThat(machinesOf("app")).as("app").hasSizeGreaterThanOrEqualTo(REPLICAS);
          assertThat(machinesOf("cache")).as("cache").hasSize(1);
          assertThat(machinesOf("reports")).as("reports").hasSize(1);
          assertThat(machinesOf("db")).as("db").isEqualTo(site.swarm().managers());
          assertThat(machinesOf("pg")).as("pg").isEqualTo(site.swarm().managers());
          assertThat(site.docker("stack services --format {{.Replicas}} https").lines())
              .containsExactlyInAnyOrder("5/5", "3/3", "1/1");
        });
  }

  /** Waits until the application is balanced, so no policy has a task to start or stop. */
  void awaitBalanced() {
    soon(
        "one task of the application on each machine",
        () -> assertThat(machinesOf("app")).isEqualTo(site.swarm().machines()));
  }
}
