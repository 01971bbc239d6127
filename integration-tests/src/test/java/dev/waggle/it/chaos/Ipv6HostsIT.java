package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.OUTSIDE;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Three machines without IPv4. The addresses in the answers are written as Docker 28 writes them.
 */
@Timeout(1800)
@TestMethodOrder(OrderAnnotation.class)
class Ipv6HostsIT {
  @AutoClose private static OverlaySwarm swarm;
  private static Hosts hosts;
  private static WaggleSwarm nodes;

  @BeforeAll
  static void start() throws IOException {
    hosts = Swarms.hosts("six", "fd00:51:");
    swarm = new OverlaySwarm(hosts);
    nodes = swarm.faults().nodes();
    saveADockerSwarm();
    Path names =
        Files.writeString(
            hosts.directory(1).resolve("names"),
            "127.0.0.1 localhost six1 six2 six3\n10.51.6.1 both.test\nfd00:51::1 both.test\n");
    nodes.beforeLaunch(host ->
        Map.of(
            "WAGGLE_METRICS",
            "[::]:9323",
            "WAGGLE_CONSOLE",
            hosts.address(host, 8443),
            "WAGGLE_JAVA_OPTS",
            "-Djdk.net.hosts.file=" + names));
    ALL.forEach(nodes::launch);
    ALL.forEach(nodes::awaitAnswer);
    assertThat(swarm.docker("swarm init --dispatcher-heartbeat 15s"))
        .contains(" [fd00:51::1]:2377");
  }

  private static void saveADockerSwarm() {
    swarm.engine(3).docker("swarm init").required();
    soon(() -> swarm.engine(3).docker("node update --label-add disk=ssd six3").required());
    swarm
        .engine(3)
        .docker("service create -d --no-resolve-image --name old --replicas 0 traffic")
        .required();
    swarm.waggle(3, "import --save docker.json --from unix://" + hosts.engineSocket(3));
    swarm.engine(3).docker("swarm leave --force").required();
  }

  private static Command.Answer join(int host, String role, String words) {
    return swarm
        .client(host)
        .docker("swarm join --token " + swarm.docker("swarm join-token -q " + role) + " " + words);
  }

  @Test
  @Order(1)
  void a_mix_that_cannot_work_is_refused() {
    assertThat(join(2, "worker", "10.51.6.1").errors())
        .contains("this machine has no IPv4 address");
    assertThat(join(2, "manager", "--advertise-addr 10.51.6.2 '[fd00:51::1]'").errors())
        .contains("the managers advertise IPv6 addresses");
    assertThat(swarm.docker("node ls -q")).hasLineCount(1);
  }

  @Test
  @Order(2)
  void nodes_join_by_address_and_by_a_name_of_both_families() {
    join(2, "manager", "--advertise-addr FD00:51:0::2 '[fd00:51:0::1]'");
    join(3, "worker", "both.test");
    swarm.faults().awaitHealthy();
    swarm.docker("node promote six3");

    for (int host : ALL) {
      soon(() ->
          assertThat(
                  swarm.docker(
                      "node inspect -f '{{json .Status}} {{json .ManagerStatus}}' six" + host))
              .contains(
                  "\"Addr\":\"fd00:51::" + host + "\"",
                  "\"reachable\",\"Addr\":\"[fd00:51::" + host + "]:2377\""));
      soon(() ->
          assertThat(
                  swarm
                      .client(host)
                      .docker("info -f '{{.Swarm.NodeAddr}} {{.Swarm.RemoteManagers}}'")
                      .output())
              .startsWith("fd00:51::" + host + " ")
              .contains("[fd00:51::1]:2377"));
    }
  }

  @Test
  @Order(3)
  void overlays_and_published_ports_carry_traffic() {
    swarm.docker("network create -d overlay plain");
    swarm.docker("network create -d overlay -o encrypted sealed");
    swarm.create("web", "--mode global -p 8080:80 --network plain");
    swarm.create("db", "--mode global --network sealed");

    swarm.awaitServing("web", 3, 8080);
    for (String service : List.of("web", "db")) {
      List<String> tasks = swarm.awaitTasks(service, 3);
      soon(() ->
          assertThat(swarm.ask(2, service, service + ":80"))
              .map(Reply::task)
              .hasSameElementsAs(tasks));
    }
    assertThat(swarm.docker("network inspect -f '{{json .Peers}}' ingress"))
        .contains("\"IP\":\"fd00:51::3\"");
    assertThat(swarm.waggle(2, "doctor || true"))
        .contains(
            "[fd00:51::1]:2378/tcp (Raft) is open",
            "[fd00:51::3]:4789/udp (overlay networks) carries traffic",
            "[fd00:51::3]:51871/udp (encrypted networks) carries traffic");
  }

  @Test
  @Order(4)
  void a_task_on_a_network_with_ipv6_reaches_the_outside() {
    swarm.docker("network create -d overlay --ipv6 dual");
    swarm.create("out", "--constraint node.hostname==six2 --network dual");
    swarm.awaitTasks("out", 1);

    soon(() ->
        assertThat(swarm.ask(2, "out", hosts.address(OUTSIDE, 80)))
            .map(Reply::client)
            .containsOnly(hosts.address(2)));
  }

  @Test
  @Order(4)
  void operators_reach_the_swarm() {
    assertThat(swarm.waggle(2, "console")).contains("https://[fd00:51::2]:8443/ui/#");
    swarm.waggle(2, "client add laptop");
    Path client = hosts.directory(2).resolve("laptop");
    String curl = "curl -gsSf --noproxy '*' --cacert " + client + "/ca.pem ";

    assertThat(swarm.on(OUTSIDE, curl + "'https://[fd00:51::2]:8443/ui/'")).contains("Waggle");
    assertThat(swarm.on(OUTSIDE, curl + "'http://[fd00:51::2]:9323/metrics'")).contains("waggle_");
    assertThat(
            swarm.on(
                OUTSIDE,
                "NO_PROXY='*' DOCKER_CERT_PATH="
                    + client
                    + " docker --tlsverify -H 'tcp://[fd00:51::2]:2377' node ls -q"))
        .hasLineCount(3);

    swarm.create("talker", "--constraint node.hostname==six3", "sh -c 'echo hello; sleep 1d'");
    String task = "talker.1." + swarm.awaitTasks("talker", 1).getFirst();
    soon(() -> assertThat(swarm.docker("service logs talker")).contains("hello"));
    assertThat(swarm.docker("exec " + task + " echo inside")).isEqualTo("inside");
  }

  @Test
  @Order(4)
  void a_docker_swarm_of_these_machines_is_imported() {
    swarm.waggle(3, "import --from docker.json --apply");

    assertThat(swarm.docker("node inspect -f '{{.Spec.Labels.disk}}' six3")).isEqualTo("ssd");
    assertThat(swarm.docker("service ls -q -f name=old")).isNotEmpty();
  }

  @Test
  @Order(5)
  void the_leader_is_replaced_and_returns() {
    List<String> tasks = swarm.awaitTasks("talker", 1);
    int leader = swarm.faults().leader();

    nodes.end(leader, "KILL");
    nodes.launch(leader);

    soon(() -> assertThat(swarm.faults().leaderAt(leader % 3 + 1)).isNotEqualTo(leader));
    nodes.awaitAnswer(leader);
    swarm.faults().awaitHealthy();
    assertThat(swarm.awaitTasks("talker", 1)).isEqualTo(tasks);
  }

  @Test
  @Order(6)
  void a_backup_is_restored_and_a_worker_follows() {
    swarm.docker("node demote six3");
    soon(() ->
        assertThat(swarm.client(3).docker("node ls").errors()).contains("not a swarm manager"));
    List<String> tasks = swarm.awaitTasks("talker", 1);
    swarm.waggle(1, "backup saved --passphrase-file -");
    nodes.end(2, "KILL");
    swarm.docker("swarm leave --force");

    swarm.waggle(1, "restore saved --force --passphrase-file -");
    swarm.docker("node rm --force six2");

    soon(() -> assertThat(swarm.faults().stateOf(3, 1)).isEqualTo("ready"));
    assertThat(swarm.awaitTasks("talker", 1)).isEqualTo(tasks);
  }
}
