package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.volume.VolumeCommands;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.api.VolumeCreateRequest;
import dev.waggle.model.object.Volume;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.sim.agent.SimStorage;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Dice;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.Seeds;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import dev.waggle.testing.SeedShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Services with cluster volumes move while machines and leaders fail. {@link SimStorage} checks
 * each call and each start.
 */
class VolumesSimTest {
  private static final long SETTLES =
      Budgets.LEADER + Budgets.DOWN + Budgets.STUCK + Budgets.ATTEMPTS;
  private static final long PROMPTLY = 60_000;
  private static final Map<String, Integer> REPLICAS =
      new TreeMap<>(Map.of("db", 1, "shards", 2, "pair", 2, "writer", 1, "readers", 3));

  @Test
  @Tag(SeedShare.TAG)
  void a_volume_never_has_two_writers_and_in_the_end_all_run() {
    Seeds.tryShare(16, seed -> new Run(seed).underFaults());
  }

  @Test
  void a_volume_on_two_nodes_is_caught() {
    Run run = new Run(0, Bug.DETACH_ONLY_REPORTED);
    assertThatThrownBy(() -> run.moveFrom(run.database()))
        .hasMessageContaining("is published on two nodes");
  }

  @Test
  void bad_volumes_hold_up_no_other_task() {
    Seeds.tryAll(2, seed -> new Run(seed).besideBadVolumes());
  }

  @Test
  void one_queue_for_all_volumes_is_caught() {
    assertThatThrownBy(() -> new Run(0, Bug.ONE_VOLUME_AT_A_TIME).besideBadVolumes())
        .hasMessageContaining("running of db");
  }

  @Test
  void a_dead_node_keeps_its_volume_until_it_is_removed() {
    Run run = new Run(0);
    SimHost first = run.database();
    run.world.trouble().cutOff(first);
    run.world.pass(PROMPTLY);
    run.work.depose();
    run.world.pass(5 * PROMPTLY);
    assertThat(run.errors("db"))
        .contains("may be in use on " + first.name(), "docker node rm " + first.id());
    run.world.trouble().powerOff(first);
    run.operator.removeNode(first);
    run.operator.awaitRunning("db", 1, 2 * PROMPTLY);
  }

  @Test
  void a_restored_swarm_finds_a_volume_that_has_moved_since_the_backup() {
    Seeds.tryAll(
        2,
        seed -> {
          Run run = new Run(seed);
          SimHost first = run.database();
          ClusterState backup = run.world.state();
          run.moveFrom(first);
          run.work.restore(backup, _ -> {});
          run.operator.awaitRunning("db", 1, SETTLES);
        });
  }

  private static final class Run {
    final Simulation world;
    final Workload work;
    final Operator operator;

    Run(long seed, Bug... planted) {
      world = new Simulation(seed, planted);
      world.storage().install();
      work = new Workload(world);
      operator = work.operator();
      work.begin(2, 1);
    }

    void underFaults() {
      List.of("data", "shard1", "shard2").forEach(name -> volume(name, "single", "none"));
      volume("local", "single", "all");
      volume("pages", "multi", "onewriter");
      service("db", "data");
      service("shards", "group:shard");
      service("pair", "local");
      service("writer", "pages");
      service("readers", "pages");
      world.faults().everything();
      Dice dice = world.workDice();
      for (int i = 0; i < 12; i++) {
        String name = dice.oneOf(List.copyOf(REPLICAS.keySet()));
        operator.scale(name, dice.between(0, 3));
        availability(
            dice.oneOf(List.of("data", "shard1", "local", "pages")),
            dice.chance(0.3) ? "drain" : "active");
        world.pass(dice.between(0, 3_000));
        if (dice.chance(0.3)) {
          work.depose();
        }
        work.trouble();
      }
      work.heal();
      List<String> names = world.state().volumes().stream().map(Volume::name).toList();
      names.forEach(name -> availability(name, "active"));
      REPLICAS.forEach(operator::scale);
      REPLICAS.forEach((name, count) -> operator.awaitRunning(name, count, SETTLES));
      operator.update(
          "db",
          "a new image",
          spec -> spec.taskTemplateOrEmpty().containerOrEmpty().imageOrEmpty().equals("next"),
          spec ->
              spec.withTaskTemplate(
                  TaskSpec.of(spec.taskTemplateOrEmpty().containerOrEmpty().withImage("next"))));
      operator.awaitRunning("db", 1, SETTLES);
      REPLICAS.keySet().forEach(operator::remove);
      world.await(
          "release of all volumes",
          SETTLES,
          () ->
              world.state().volumes().stream().allMatch(volume -> volume.publications().isEmpty()));
      names.forEach(name -> operator.attempt("remove " + name, _ -> VolumeCommands.remove(name)));
      world.await("end of all volumes", SETTLES, () -> world.state().volumes().isEmpty());
      assertThat(world.storage().volumes()).isEmpty();
    }

    void besideBadVolumes() {
      List<String> bad = List.of("CREATE", "ATTACH", "MOUNT");
      for (int i = 0; i < 40; i++) {
        volume("CREATE" + i, "single", "none");
      }
      for (String name : bad) {
        volume(name, "multi", "all");
        service(name, name);
        operator.scale(name, 5);
      }
      moveFrom(database());
      operator.scale(Workload.SERVICE, 10);
      operator.awaitRunning(Workload.SERVICE, 10, PROMPTLY);
      world.await(
          "reasons of the tasks that wait",
          PROMPTLY,
          () -> bad.stream().allMatch(name -> errors(name).contains("no answer")));
    }

    /** Starts the service "db" and returns the worker that runs it. */
    SimHost database() {
      work.managers().forEach(host -> operator.availability(host, Availability.PAUSE));
      volume("data", "single", "none");
      service("db", "data");
      operator.awaitRunning("db", 1, PROMPTLY);
      return world.host(operator.spread("db").keySet().iterator().next());
    }

    void moveFrom(SimHost host) {
      operator.availability(host, Availability.DRAIN);
      operator.awaitRunning("db", 1, PROMPTLY);
    }

    String errors(String service) {
      return world.state().tasksOf(Operator.service(world.state(), service).id()).stream()
          .flatMap(task -> task.status().err().stream())
          .toList()
          .toString();
    }

    private void volume(String name, String scope, String sharing) {
      VolumeSpec spec =
          json(
              "{'Group':'%s','AccessMode':{'Scope':'%s','Sharing':'%s','MountVolume':{}}}"
                  .formatted(name.replaceAll("[0-9]", ""), scope, sharing),
              VolumeSpec.class);
      operator.achieve(
          "create volume " + name,
          state -> state.volumes().stream().anyMatch(one -> one.name().equals(name)),
          _ ->
              VolumeCommands.create(
                  new VolumeCreateRequest(name, SimStorage.PLUGIN, Map.of(), Map.of(), spec)));
    }

    private void availability(String name, String word) {
      operator.achieve(
          word + " " + name,
          state ->
              References.volume(state, name)
                  .orThrow()
                  .spec()
                  .availability()
                  .equals(Optional.of(word)),
          state ->
              VolumeCommands.update(
                  name,
                  References.volume(state, name).orThrow().version().index(),
                  Optional.of(word)));
    }

    private void service(String name, String source) {
      ContainerSpec container =
          json(
              "{'Image':'alpine','Mounts':[{'Type':'cluster','Source':'%s','Target':'/d','ReadOnly':%s}]}"
                  .formatted(source, name.equals("readers")),
              ContainerSpec.class);
      operator.create(
          Operator.pinging(name, REPLICAS.getOrDefault(name, 1))
              .withTaskTemplate(TaskSpec.of(container)));
    }

    private static <T> T json(String text, Class<T> type) {
      return EngineJson.api().fromJson(text.replace("'", "\""), type);
    }
  }
}
