package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Swarms;
import dev.waggle.json.EngineJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Secret drivers and templates. A service runs in Docker's swarm first, and is then imported. The
 * third machine has no plugin.
 */
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecretDriversIT {
  private static final String CREATE =
      "service create -d --no-resolve-image --stop-grace-period 1s ";
  private static final String SEEN =
      "sh -c 'hostname; echo \"$LABELS\"; cat /page /run/secrets/template'";
  private static final String LEGACY = "/run/docker/plugins/waggle-test.sock";
  private static final List<String> REFUSED =
      List.of(
          "secret create -d nope a",
          "secret create -d off a",
          CREATE + "--mount type=image,src=traffic,dst=/m traffic",
          CREATE + "-e 'A={{template `x`}}' traffic");

  @TempDir static Path directory;
  private static OverlaySwarm swarm;
  private static List<Object> ofDocker;

  @BeforeAll
  static void move() throws IOException {
    swarm = new OverlaySwarm(Swarms.hosts("tpsd", "10.62.0"));
    swarm.on(1, "tools/secret-plugin " + directory.resolve("plugin"));
    for (int host : List.of(1, 2)) {
      swarm
          .engine(host)
          .shell(
              "docker plugin create vault " + directory + "/plugin && docker plugin enable vault")
          .required();
    }
    swarm.on(1, "setsid -f tools/secret-plugin " + LEGACY + " >/dev/null 2>&1");
    Client docker = swarm.engine(1);
    docker
        .shell(
            """
            set -e; cd DIR
            touch plugin/rootfs/other; docker plugin create off plugin
            docker swarm init --advertise-addr eth0
            for mode in own echo error nonsense empty hang; do docker secret create -d vault -l mode=$mode $mode; done
            docker secret create -d waggle-test -l mode=template --template-driver golang template
            echo '{{block "b" secret "own"}}{{slice . 7 16 | js}}{{end}} {{.Context.Task.Slot}}' |
              docker config create --template-driver golang page -
            docker CREATE --name web -l tier=front -l 'a=<' --hostname 'h{{printf "%02s" .Task.Slot}}' \\
              -e 'LABELS={{printf "%#v" .Service.Labels | html}}' --endpoint-mode dnsrr \\
              -p mode=host,target=80,published=8080,protocol=udp -p mode=host,target=81 \\
              --secret own --secret echo --secret template --config page traffic sleep 999
            """
                .replace("DIR", directory.toString())
                .replace("CREATE", CREATE))
        .required();
    soon(() -> assertThat(swarm.container(1, "web")).isNotEmpty());
    ofDocker = seen(docker);
    waggle("import --from unix://" + docker.socket() + " --save " + directory + "/swarm.json");
    docker.docker("swarm leave --force").required();
    swarm.form("--dispatcher-heartbeat 30s", _ -> "");
    waggle("import --from " + directory + "/swarm.json --apply" + atManager());
    swarm.docker(CREATE + "--name each --mode global --secret own traffic sleep 999");
  }

  @AfterAll
  static void stop() {
    if (swarm != null) {
      // The plugin's socket directory is outside the test host's directory.
      ALL.forEach(host -> swarm.engine(host).docker("plugin rm -f vault"));
      swarm.on(1, "rm -f " + LEGACY);
      swarm.close();
    }
  }

  private static String waggle(String words) {
    return swarm
        .client(1)
        .shell(
            "WAGGLE_HOME=%s %s/bin/waggle %s"
                .formatted(
                    System.getProperty("waggle.node.dir"),
                    System.getProperty("waggle.root"),
                    words))
        .required();
  }

  private static String atManager() {
    return " --data-dir " + swarm.faults().nodes().dataDirectory(1);
  }

  /** Returns the plugin's request without ids, the task's rendered values, and the errors. */
  private static List<Object> seen(Client client) {
    int host = swarm.hostOf("web");
    String request =
        swarm.in(host, "web", "cat /run/secrets/echo").replaceAll("[a-z0-9]{25}", "ID");
    return List.of(
        EngineJson.api().fromJson(request, Map.class),
        swarm.in(host, "web", SEEN),
        REFUSED.stream().map(words -> client.docker(words).errors()).toList());
  }

  private static void awaitSaid(String service, String pattern) {
    soon(() ->
        assertThat(swarm.docker("service ps --no-trunc " + service)).containsPattern(pattern));
  }

  private static List<String> awaitOwnValues() {
    List<String> tasks = swarm.awaitTasks("each", 3);
    assertThat(ALL.stream().map(host -> swarm.in(host, "each", "cat /run/secrets/own")))
        .hasSameElementsAs(tasks.stream().map("plugin-value-own-"::concat).toList());
    return tasks;
  }

  private static void replaceTasks() {
    List<String> old = awaitOwnValues();
    swarm.docker("service update -d --force --update-parallelism 0 each");
    soon(() -> assertThat(swarm.awaitTasks("each", 3)).doesNotContainAnyElementsOf(old));
    awaitOwnValues();
  }

  @Test
  @Order(1)
  void plugin_task_and_client_see_what_they_saw_in_docker() {
    swarm.awaitTasks("web", 1);
    assertThat(seen(swarm.client(1))).isEqualTo(ofDocker);
  }

  @Test
  @Order(2)
  void a_bad_plugin_gives_a_reason_and_holds_up_nothing_else() {
    for (String mode : List.of("hang", "error", "nonsense", "empty")) {
      swarm.docker(
          CREATE
              + "--restart-condition none --name "
              + mode
              + " --secret "
              + mode
              + " traffic sleep 999");
    }
    String failed =
        "Failed.*starting container failed: unable to get secret from secret store: secret \\w+ not found: driver vault: ";
    awaitSaid("error", failed + "the plugin answered an error: the vault is sealed");
    awaitSaid("nonsense", failed + "its answer");
    awaitSaid("empty", failed + "secret data must be larger than 0");
    replaceTasks();
    awaitSaid("hang", "Starting.*waiting for secret hang: driver vault: no answer in time");
  }

  @Test
  @Order(3)
  void both_commands_deploy_a_stack_with_a_driver() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("stack.yml"),
            """
            services: {app: {image: traffic, command: sleep 999, secrets: [pw]}}
            secrets: {pw: {driver: vault, driver_opts: {a: b}}}
            """);
    String deploy = "stack deploy --resolve-image never -c " + file;
    for (int round = 0; round < 2; round++) {
      swarm.docker(deploy + " one");
      waggle(deploy + " two");
    }
    for (String stack : List.of("one", "two")) {
      String app = stack + "_app";
      swarm.awaitTasks(app, 1);
      assertThat(swarm.in(swarm.hostOf(app), app, "cat /run/secrets/pw"))
          .isEqualTo("plugin-value-" + stack + "_pw");
    }
    Files.writeString(file, Files.readString(file).replace("vault", "nope"));
    assertThatThrownBy(() -> waggle(deploy + " two"))
        .hasMessageContaining("plugin \"nope\" not found");
  }

  @Test
  @Order(4)
  void running_tasks_need_neither_their_leader_nor_the_plugin() {
    List<String> tasks = awaitOwnValues();
    swarm.engine(2).docker("plugin disable vault").required();
    swarm.docker("node promote " + swarm.hosts().name(2));
    soon(() -> assertThat(swarm.docker("node ls")).contains("Reachable"));
    swarm.manageBy(swarm.faults().nodes().socket(2));
    soon(() -> swarm.docker("node demote " + swarm.hosts().name(1)));
    awaitSaid("hang", "Failed.*plugin vault found but disabled on " + swarm.hosts().name(2));
    swarm.faults().nodes().end(3, "KILL");
    swarm.faults().nodes().launch(3);
    swarm.docker(CREATE + "--name back --mode global traffic sleep 999");
    swarm.awaitTasks("back", 3);
    assertThat(awaitOwnValues()).hasSameElementsAs(tasks);

    swarm.engine(2).docker("plugin enable vault").required();
    replaceTasks();
  }

  @Test
  @Order(5)
  void no_file_of_a_node_or_engine_has_a_value() {
    String base64 = Base64.getEncoder().encodeToString("plugin-value".getBytes(UTF_8));
    for (int host : ALL) {
      String search =
          "find " + swarm.hosts().directory(host) + " -xdev -type f -print0 | xargs -0 grep -lsF ";
      assertThat(swarm.on(host, search + "each || true"))
          .contains(swarm.faults().nodes().dataDirectory(host).toString());
      assertThat(swarm.on(host, search + "-e plugin-value -e " + base64 + " || true")).isEmpty();
    }
  }
}
