package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.OUTSIDE;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Standalone containers beside the stacks of {@link OverlayStackIT}, created with the calls that
 * Compose uses. They run on workers, which have no state of their own to answer from.
 */
abstract class ProjectScenes {
  private static final int HERE = 2;
  private static final int THERE = 3;
  private static final String LABEL = "project=notes";

  private final OverlaySwarm swarm;

  ProjectScenes(OverlaySwarm swarm) {
    this.swarm = swarm;
  }

  @AfterEach
  void down() {
    for (int host : List.of(HERE, THERE)) {
      swarm
          .client(host)
          .shell(
              ("docker ps -aq -f label=%1$s | xargs -r docker rm -f"
                      + " && docker network ls -q -f label=%1$s | xargs -r docker network rm")
                  .formatted(LABEL))
          .required();
    }
  }

  private String docker(int host, String words) {
    return swarm.client(host).docker(words).required();
  }

  private void bridge(String name) {
    docker(HERE, "network create --label " + LABEL + " " + name);
  }

  private void create(int host, String name, String options, String command) {
    docker(
        host,
        "create --label %1$s --name %2$s -e 'WHO=%2$s - -' %3$s traffic %4$s"
            .formatted(LABEL, name, options, command));
  }

  /** Starts a server and waits until it listens, so a lost request is the network's fault. */
  private void serve(int host, String name, String options) {
    create(host, name, options, "traffic serve 80");
    docker(host, "start " + name);
    soon(() -> ask(host, name, "127.0.0.1:80"));
  }

  private List<Reply> ask(int host, String container, String targets) {
    return Reply.answered(docker(host, "exec " + container + " traffic ask 1 " + targets));
  }

  private String address(int host, String container, String network) {
    String format = "'{{.NetworkSettings.Networks.%s.IPAddress}}'".formatted(network);
    return docker(host, "inspect -f " + format + " " + container).strip();
  }

  @Test
  void a_project_on_its_own_bridge_reaches_published_ports_and_no_task() {
    bridge("notes");
    serve(HERE, "notes-app", "--network notes -p 8090:80");
    String own = swarm.targets(8090, List.of(HERE));

    // Enough requests to reach this machine's own task, too.
    Reply.answered(
        docker(
            HERE,
            "exec notes-app traffic ask %d %s"
                .formatted(OverlaySwarm.MANY, swarm.targets(8080, ALL))));
    assertThat(swarm.ask(8090, List.of(HERE)))
        .map(Reply::client)
        .containsOnly(swarm.hosts().address(OUTSIDE));
    assertThat(swarm.ask(HERE, "shop_web", own)).map(Reply::service).containsOnly("notes-app");

    String task = address(HERE, swarm.container(HERE, "shop_web"), "common");
    assertThat(swarm.client(HERE).docker("exec notes-app ping -c 1 -W 1 " + task).output())
        .contains("0 packets received");
  }

  @Test
  void the_first_query_finds_the_project_the_swarm_and_the_world() {
    bridge("notes");
    serve(HERE, "notes-cache", "--network notes --network-alias memo");
    String first = "traffic ask 1 shop_db:80 memo:80 outside.test:80";
    create(HERE, "overlay-first", "--network common", first);
    docker(HERE, "network connect notes overlay-first");

    assertThat(Reply.answered(docker(HERE, "start -a overlay-first")))
        .map(Reply::service)
        .containsExactlyInAnyOrder("shop_db", "notes-cache", "host");
  }

  @Test
  void so_does_that_of_a_container_that_was_connected_to_the_overlay_later() {
    bridge("notes");
    serve(HERE, "notes-cache", "--network notes --network-alias memo");
    // The engines of the test hosts do not use the hosts' nameserver.
    String options = "--network notes --dns " + swarm.hosts().address(OUTSIDE);
    create(HERE, "late", options, "traffic ask 1 shop_db:80 memo:80 outside.test:80");
    docker(HERE, "network connect common late");

    assertThat(Reply.answered(docker(HERE, "start -a late")))
        .map(Reply::service)
        .containsExactlyInAnyOrder("shop_db", "notes-cache", "host");
  }

  @Test
  void the_ninth_container_of_a_machine_starts_and_is_reached_from_another() {
    List<String> names = IntStream.rangeClosed(1, 9).mapToObj(number -> "app" + number).toList();
    for (String name : names) {
      create(HERE, name, "--network common", "traffic serve 80");
    }
    docker(HERE, "start " + String.join(" ", names));
    serve(THERE, "client", "--network common");

    String targets = names.stream().map(name -> name + ":80").collect(Collectors.joining(" "));
    soon(() ->
        assertThat(ask(THERE, "client", targets))
            .map(Reply::service)
            .containsExactlyInAnyOrderElementsOf(names));
  }

  @Test
  void a_task_with_a_published_port_knows_the_address_at_which_its_peers_reach_it() {
    serve(THERE, "peer", "--network common");
    for (int host : ALL) {
      String task = swarm.container(host, "shop_web");
      assertThat(swarm.in(host, "shop_web", "hostname -i").strip().split(" "))
          .isSubsetOf(address(host, task, "common"), address(host, task, "shop_back"));
    }
    String own = swarm.in(1, "shop_db", "hostname -i").strip();
    assertThat(ask(THERE, "peer", own + ":80")).map(Reply::service).containsOnly("shop_db");
  }
}
