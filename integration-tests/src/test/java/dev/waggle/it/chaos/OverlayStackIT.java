package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.OUTSIDE;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two stacks on three machines with an engine each. Each test leaves them as they were. */
@Timeout(600)
class OverlayStackIT {
  @AutoClose private static OverlaySwarm swarm;
  private static Hosts hosts;

  @BeforeAll
  static void deploy() throws IOException {
    hosts = Swarms.hosts("ovls", "10.51.0");
    swarm = new OverlaySwarm(hosts);
    swarm.form("--dispatcher-heartbeat 15s", _ -> "");
    swarm.docker("network create -d overlay --attachable common");
    swarm.deploy("shop");
    swarm.deploy("blog");
    swarm.awaitTasks("shop_cache", 2);
    swarm.awaitServing("shop_web", 3, 8080);
    swarm.awaitServing("shop_db", 1, 8081);
    swarm.awaitServing("blog_db", 1, 8082);
  }

  private static List<String> addresses(String name) {
    return swarm
        .in(2, "shop_web", "nslookup -type=a " + name + ".")
        .lines()
        .filter(line -> line.startsWith("Address: "))
        .map(line -> line.substring("Address: ".length()))
        .toList();
  }

  @Test
  void a_name_is_a_vip_that_leads_to_every_task_also_to_the_one_that_asks() {
    String vips = swarm.docker("service inspect -f '{{.Endpoint.VirtualIPs}}' shop_web");
    assertThat(addresses("web")).singleElement().matches(vip -> vips.contains(vip + "/"), vips);
    assertThat(addresses("tasks.web")).hasSize(3);
    List<String> tasks = swarm.awaitTasks("shop_web", 3);
    for (int host : ALL) {
      assertThat(swarm.ask(host, "shop_web", "web:80")).map(Reply::task).hasSameElementsAs(tasks);
    }
  }

  /** Engines 28.0 to 29.2 give the task a random MAC address when it is connected again. */
  @Test
  void a_task_that_lost_a_network_is_told_and_is_reached_from_other_machines_once_it_is_back() {
    String container = swarm.container(2, "shop_web");
    String ip =
        swarm
            .engine(2)
            .docker("inspect -f '{{.NetworkSettings.Networks.shop_back.IPAddress}}' " + container)
            .required()
            .strip();
    swarm.engine(2).docker("network disconnect shop_back " + container).required();
    try {
      soon(() -> assertThat(swarm.status(2)).contains("network shop_back", "unreachable", ip));
    } finally {
      swarm.engine(2).docker("network connect --ip " + ip + " shop_back " + container).required();
    }
    soon(() -> assertThat(swarm.status(2)).doesNotContain("unreachable"));
    soon(() -> swarm.ask(1, "shop_web", ip + ":80"));
  }

  @Test
  void a_task_with_a_published_port_finds_its_host_name_on_its_own_networks() {
    for (int host : ALL) {
      String container = swarm.container(host, "shop_web");
      String own =
          swarm
              .engine(host)
              .docker("inspect -f '{{.NetworkSettings.Networks.shop_back.IPAddress}}' " + container)
              .required();
      String hosts = swarm.engine(host).docker("exec " + container + " cat /etc/hosts").required();
      String onIngress =
          swarm
              .engine(host)
              .docker(
                  "inspect -f '{{(index .NetworkSettings.Networks \"zz-ingress\").IPAddress}}' "
                      + container)
              .required();
      assertThat(hosts).contains(own.strip() + "\t").doesNotContain(onIngress.strip() + "\t");
    }
  }

  @Test
  void with_dnsrr_a_name_is_the_addresses_of_the_tasks() {
    List<String> addresses = addresses("cache");
    assertThat(addresses).hasSize(2);
    assertThat(swarm.ask(2, "shop_web", String.join(":80 ", addresses) + ":80"))
        .map(Reply::task)
        .hasSameElementsAs(swarm.awaitTasks("shop_cache", 2));
  }

  @Test
  void each_stack_reaches_its_own_db_and_the_others_only_by_its_full_name() {
    int host = swarm.hostOf("blog_db");
    assertThat(swarm.ask(host, "shop_web", "db:80 tasks.db:80"))
        .map(Reply::service)
        .containsOnly("shop_db");
    assertThat(swarm.ask(host, "blog_db", "db:80 tasks.db:80"))
        .map(Reply::service)
        .containsOnly("blog_db");
    assertThat(swarm.ask(host, "blog_db", "shop_db:80 orders.shop.test:80"))
        .map(Reply::service)
        .containsOnly("shop_db");
  }

  @Test
  void every_machine_answers_and_the_task_sees_who_asked() {
    String web = swarm.targets(8080, ALL) + " ";
    String targets = web + web.replace(" ", "/udp ") + swarm.targets(8081, ALL);
    assertThat(Reply.answered(swarm.tryFrom(OUTSIDE, targets)))
        .map(Reply::client)
        .containsOnly(hosts.address(OUTSIDE));
    assertThat(swarm.docker("service ls")).contains("*:8081->80/tcp");
  }

  @Test
  void a_new_swarm_answers_on_ipv6_until_it_is_switched_off() {
    for (int host : List.of(1, 2, 3, OUTSIDE)) {
      swarm.on(host, "ip address add fd51::" + host + "/64 dev eth0 nodad");
    }
    String ask = "echo | busybox nc -w 5 fd51::%d 8081 2>&1; true";
    ALL.forEach(
        host -> soon(() -> assertThat(swarm.on(OUTSIDE, ask.formatted(host))).contains("shop_db")));

    swarm.on(
        1,
        "curl -fsS --unix-socket %s --json '{\"IPv6\":false}' http://x/waggle/v1/settings"
            .formatted(swarm.faults().nodes().socket(1)));

    ALL.forEach(
        host -> soon(() -> assertThat(swarm.on(OUTSIDE, ask.formatted(host))).contains("refused")));
    swarm.ask(8081, ALL);
  }

  @Test
  void a_port_answers_the_machines_and_their_tasks_too() {
    Reply.answered(swarm.tryFrom(2, "127.0.0.1:8080 " + swarm.targets(8080, ALL)));
    swarm.ask(2, "shop_web", swarm.targets(8080, ALL));
  }

  @Test
  void a_task_reaches_the_world_by_name_unless_its_networks_are_internal() {
    assertThat(swarm.ask(3, "shop_web", "outside.test:80"))
        .map(Reply::client)
        .containsOnly(hosts.address(3));
    int host = swarm.hostOf("shop_cache");
    swarm.ask(host, "shop_cache", "web:80");
    assertThat(
            Reply.of(
                swarm.in(host, "shop_cache", "traffic ask 1 " + hosts.address(OUTSIDE) + ":80")))
        .matches(Reply::lost);
  }

  @Test
  void a_plain_container_on_a_worker_finds_services_and_is_found() {
    Reply.answered(
        swarm
            .client(3)
            .docker("run --rm --network common traffic traffic ask 1 shop_db:80")
            .required());
    swarm
        .client(3)
        .docker("run -d --name guest -e 'WHO=guest - -' --network common traffic traffic serve 80")
        .required();
    soon(() ->
        assertThat(swarm.ask(1, "shop_db", "guest:80")).map(Reply::service).containsOnly("guest"));
    swarm.client(3).docker("rm -f guest").required();
  }

  @Test
  void a_worker_fills_a_small_network_and_the_first_packet_of_each_container_is_answered() {
    swarm.docker("network create -d overlay --attachable --subnet 10.88.0.0/28 small");
    String run = "run --network small --label small --stop-timeout 0 ";
    swarm.docker(run + "-d --name far --ip 10.88.0.9 traffic traffic serve 80");
    assertThat(swarm.engine(3).docker("network ls").required()).doesNotContain("small");
    soon(() -> swarm.client(3).docker("network inspect small").required());
    assertThatThrownBy(() -> swarm.client(3).docker(run + "--ip 10.88.0.9 traffic true").required())
        .hasMessageContaining("Address already in use");

    // One container too many: the last reuses an exited one's address, as does job0 on restart.
    for (int i = 0; i < 13; i++) {
      Reply.answered(
          swarm
              .client(3)
              .docker(run + "--name job" + i + " traffic traffic ask 1 far:80")
              .required());
    }
    Reply.answered(swarm.client(3).docker("start -a job0").required());
    swarm.engine(3).docker("container prune -f --filter label=small").required();
    swarm.docker(run + "--rm traffic true");
    swarm.docker("rm -f far");
    soon(() -> assertThat(swarm.engine(3).docker("network ls").required()).doesNotContain("small"));
  }

  @Test
  void the_cable_shows_the_words_of_a_plain_network_and_none_of_an_encrypted_one() {
    swarm.docker("network create -d overlay -o encrypted secret");
    try (Background plain = swarm.sniff(2, "shop_db");
        Background secret = swarm.sniff(2, "the_vault")) {
      swarm.create("the_vault", "--network secret --mode global --constraint node.role==worker");
      List<String> tasks = swarm.awaitTasks("the_vault", 2);
      soon(() ->
          assertThat(swarm.ask(2, "the_vault", "the_vault:80"))
              .map(Reply::task)
              .hasSameElementsAs(tasks));
      swarm.ask(2, "shop_web", "db:80");
      plain.awaitPrinted("clear");
      // No handshake is due if the tunnel of another scene is still up.
      assertThat(secret.end()).contains("sealed").doesNotContain("clear");
    }
    swarm.docker("service rm the_vault");
  }

  @Test
  void the_cable_shows_a_query_of_postgresql_until_the_setting_encrypts_new_stacks() {
    Path tree = hosts.directory(1).resolve("postgres.tar");
    Command.of("tools/postgres-tree", tree.toString()).run().required();
    for (int host : ALL) {
      swarm.engine(host).docker("import -c 'USER postgres' " + tree + " postgres:local").required();
    }
    String file = " -c src/test/resources/overlay/orders.yml ";
    swarm.docker("stack deploy --resolve-image never" + file + "plain");
    swarm.waggle(1, "settings encrypt=on");
    try {
      swarm.docker("stack deploy --resolve-image never" + file + "sealed");

      assertThat(packetsWithQuery("plain")).contains("clear");
      assertThat(packetsWithQuery("sealed")).doesNotContain("clear");
    } finally {
      swarm.waggle(1, "settings encrypt=off");
      swarm.docker("stack rm plain sealed");
    }
  }

  /** Sends a query from the second machine to the first, and searches the cable for it. */
  private static String packetsWithQuery(String stack) {
    String card = "card_4111_of_" + stack;
    swarm.awaitTasks(stack + "_client", 2);
    try (Background wire = swarm.sniff(2, card);
        Background control = swarm.sniff(2, "shop_db")) {
      String query = "psql -h db -Atc \"select '%s'\"".formatted(card);
      soon(() -> assertThat(swarm.in(2, stack + "_client", query)).contains(card));
      swarm.ask(2, "shop_web", "db:80"); // later packets, so the capture has had its time
      control.awaitPrinted("clear");
      return wire.end();
    }
  }

  @Test
  void a_port_that_a_host_uses_is_told_and_taken_only_when_it_is_free() {
    String pid = swarm.serve(2, 9000);
    swarm.create(
        "late", "-p 9000:80 -p mode=host,published=9001,target=80 --constraint node.role==manager");
    soon(() -> assertThat(swarm.ask(9000, List.of(1, 3))).map(Reply::service).containsOnly("late"));
    assertThat(swarm.ask(9001, List.of(1))).map(Reply::service).containsOnly("late");
    soon(() -> assertThat(swarm.status(2)).contains("9000/tcp"));
    assertThat(swarm.ask(9000, List.of(2))).map(Reply::service).containsOnly("host");

    swarm.on(2, "kill " + pid);
    swarm.awaitServing("late", 1, 9000);
    soon(() -> assertThat(swarm.status(2)).doesNotContain("9000/tcp"));
    swarm.docker("service rm late");
  }

  @Test
  void the_manager_reaches_a_container_on_a_worker() {
    swarm.create(
        "shell",
        "--restart-condition none --constraint node.hostname==" + hosts.name(2),
        "sh -c \"trap 'exit 5' USR1; while sleep 0.2; do echo tick; done\"");
    String name = "shell.1." + swarm.awaitTasks("shell", 1).getFirst();
    try {
      swarm
          .client(1)
          .shell(
              "python3 src/test/resources/overlay/reach.py "
                  + name
                  + " "
                  + swarm.container(2, "shell"))
          .required();
    } finally {
      swarm.docker("service rm shell");
    }
  }

  @Test
  void a_rolling_update_loses_no_request() {
    Reply.answered(swarm.underLoad(8080, ALL, () -> swarm.update("shop_web", 3, 8080, "")));
  }

  @Test
  void ports_and_names_come_back_after_a_firewall_has_flushed_all_rules() {
    Path engines = hosts.directory(2).resolve("rules");
    swarm.on(2, "iptables-save >" + engines + " && nft flush ruleset");
    try {
      swarm.awaitServing("shop_web", 3, 8080);
      soon(() -> swarm.ask(2, "shop_web", "db:80"));
    } finally {
      swarm.on(2, "iptables-restore <" + engines);
    }
  }

  @Nested
  class Firewalls extends FirewallScenes {
    Firewalls() {
      super(swarm);
    }
  }

  @Nested
  class Projects extends ProjectScenes {
    Projects() {
      super(swarm);
    }
  }
}
