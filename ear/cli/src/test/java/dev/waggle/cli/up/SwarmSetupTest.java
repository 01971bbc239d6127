package dev.waggle.cli.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.cli.command.Failure;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwarmSetupTest {
  @TempDir Path directory;

  private final List<String> progress = new ArrayList<>();
  private FakeSwarm swarm;
  private SwarmSetup setup;

  @BeforeEach
  void start() {
    swarm = new FakeSwarm(directory, 3);
    setup = new SwarmSetup(swarm.nodes(), progress::add);
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  @Test
  void the_first_node_makes_a_swarm_and_the_others_join_it_as_managers() throws Exception {
    setup.formSwarm();

    assertThat(swarm.told).hasSize(3);
    assertThat(swarm.told.get(0))
        .startsWith("1 /swarm/init ")
        .contains("\"ListenAddr\":\"127.0.0.1:2377\"", "\"AdvertiseAddr\":\"127.0.0.1:2377\"");
    assertThat(swarm.told.get(1))
        .startsWith("2 /swarm/join ")
        .contains("\"AdvertiseAddr\":\"127.0.0.1:2387\"")
        .contains("\"RemoteAddrs\":[\"127.0.0.1:2377\"]", FakeSwarm.TOKEN);
    assertThat(swarm.told.get(2)).startsWith("3 /swarm/join ");
    assertThat(progress).hasSize(3);
  }

  @Test
  void no_line_of_progress_shows_a_token() throws Exception {
    setup.formSwarm();
    assertThat(progress).noneMatch(line -> line.contains("SWMTKN"));
  }

  @Test
  void a_task_of_a_temporary_swarm_ends_when_its_directory_is_removed() throws Exception {
    Path home = Files.createDirectory(directory.resolve("a home"));
    setup.formSwarm();
    swarm.told.clear();
    setup.runServiceWhileExists(home);
    String request = swarm.told.get(0);
    ServiceSpec spec =
        EngineJson.api().fromJson(request.substring(request.indexOf('{')), ServiceSpec.class);
    ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();

    Process task = new ProcessBuilder(container.args().orElseThrow()).start();
    try {
      assertThat(task.inputReader().readLine()).isNotEmpty();
      Files.delete(home);
      assertThat(task.waitFor(30, TimeUnit.SECONDS)).isTrue();
    } finally {
      task.destroyForcibly();
    }
  }

  @Test
  void a_swarm_that_is_there_is_not_made_again() throws Exception {
    setup.formSwarm();
    setup.runService();
    swarm.told.clear();

    setup.formSwarm();
    setup.runService();

    assertThat(swarm.told).isEmpty();
  }

  @Test
  void what_was_interrupted_between_two_joins_goes_on_there() throws Exception {
    swarm.set(2, "active");

    setup.formSwarm();

    assertThat(swarm.told).hasSize(2);
    assertThat(swarm.told).allMatch(t -> t.contains("/swarm/join"));
    assertThat(swarm.told).allMatch(t -> t.contains("[\"127.0.0.1:2387\"]"));
  }

  @Test
  void a_join_that_takes_longer_than_its_request_is_waited_for() throws Exception {
    swarm.joinsSlowly(2, 3);

    setup.formSwarm();

    assertThat(progress).contains("waggle-2 is still joining");
    assertThat(swarm.nodes().get(1).api().membership().localNodeState()).isEqualTo("active");
    assertThat(swarm.told).hasSize(3);
  }

  @Test
  void the_first_service_has_a_task_for_each_node_and_runs_before_we_go_on() throws Exception {
    setup.formSwarm();
    setup.runService();

    assertThat(swarm.told.get(3))
        .startsWith("1 /services/create ")
        .contains("\"Name\":\"hello\"", "\"Image\":\"alpine\"", "\"Replicas\":3")
        .contains("\"Args\":[\"sh\",\"-c\",\"while :; do date; sleep 1; done\"]");
    assertThat(progress).contains("3 of 3 tasks of hello run");
  }

  @Test
  void the_first_service_comes_after_all_nodes_are_ready() throws Exception {
    setup.formSwarm();
    setup.runService();

    assertThat(swarm.readyAtCreate).isTrue();
    assertThat(progress).contains("3 of 3 nodes are ready");
  }

  @Test
  void a_join_while_nobody_leads_is_tried_again() throws Exception {
    swarm.losesLeader(2);
    setup.formSwarm();
    assertThat(swarm.nodes().get(1).api().membership().localNodeState()).isEqualTo("active");
    assertThat(swarm.told).hasSize(5);
  }

  @Test
  void an_election_while_the_first_service_starts_is_waited_for() throws Exception {
    setup.formSwarm();
    swarm.losesLeader(2);
    setup.runService();

    assertThat(progress).last().isEqualTo("3 of 3 tasks of hello run");
  }

  @Test
  void a_write_that_times_out_is_tried_again() throws Exception {
    SwarmApi api = swarm.nodes().get(0).api();
    setup.formSwarm();
    swarm.timesOut(1);
    setup.runService();
    assertThat(api.hasService("hello")).isTrue();

    swarm.timesOut(1);
    setup.removeService();
    assertThat(api.hasService("hello")).isFalse();
  }

  @Test
  void all_tasks_of_a_service_that_was_scaled_count() throws Exception {
    setup.formSwarm();
    setup.runService();
    swarm.scale(10);
    setup.runService();

    assertThat(progress).last().isEqualTo("10 of 10 tasks of hello run");
  }

  @Test
  void each_locked_node_is_named_and_waited_for() throws Exception {
    swarm.set(1, "locked");
    swarm.set(2, "active");
    swarm.set(3, "locked");

    new SwarmSetup(
            swarm.nodes(),
            line -> {
              progress.add(line);
              swarm.set(line.startsWith("waggle-1") ? 1 : 3, "active");
            })
        .formSwarm();

    assertThat(progress).hasSize(2).allMatch(line -> line.endsWith("waggle.sock swarm unlock"));
    assertThat(swarm.told).isEmpty();
  }

  @Test
  void what_is_wrong_with_a_node_is_told_in_its_own_words() {
    swarm.set(1, "error");
    assertThatThrownBy(setup::formSwarm).isInstanceOf(Failure.class).hasMessage("waggle-1: E");
  }
}
