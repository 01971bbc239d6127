package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.waggle.manager.core.commands.data.reset.DataReset;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.policy.RunningMove;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.task.TaskState;
import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every verb in every bad state, unattended and without options. A verb may be refused, but no
 * state after it breaks a rule. {@code BadDayIT} checks what needs a real proxy.
 */
@Tag(SeedShare.TAG)
class BadStatesTest {
  private static final String DB = "shop_db";
  private static final String WEB = "shop_web";
  private static final String MIGRATE = "shop_migrate";
  private static final String WORKER = "shop_worker";
  private static final String FILE =
      """
      services:
        db:
          image: postgres:17
          volumes: ['rows:/var/lib/postgresql/data']
          deploy: {replicas: 1}
        migrate: {image: 'web:1', depends_on: [db], deploy: {mode: replicated-job}}
        web: {image: 'web:1', depends_on: [migrate], volumes: ['files:/files'], restart: always}
        worker: {image: 'worker:1', depends_on: [db], volumes: ['files:/files'], restart: always}
      volumes: {rows: {}, files: {}, other: {}}
      """;

  private enum State {
    WORKER_CRASHES,
    WEB_STOPPED,
    DB_STOPPED,
    ALL_STOPPED,
    DURING_A_RELEASE,
    AFTER_A_FAILED_RELEASE,
    MACHINE_DRAINED,
    MACHINE_OFF,
    AFTER_A_RESET,
    BEGAN_WITH_DOCKER
  }

  private enum Verb {
    RELEASE(day -> day.deploy("web:1", "web:3")),
    BAD_RELEASE(day -> day.releaseAndGoBack("web")),
    BAD_WORKER(day -> day.releaseAndGoBack("worker")),
    ROLLBACK(day -> day.shop.rollBack()),
    RENAME_VOLUME(day -> day.deploy("'rows:", "'other:")),
    DROP_VOLUME(day -> day.deploy("volumes: ['files:/files'], ", "")),
    MOVE_TARGET(day -> day.deploy(":/files", ":/uploads")),
    RENAME_DATABASE(day -> day.deploy("db", "pg")),
    RENAME_APP(day -> day.deploy(" w", " new-w")),
    TWO_DATABASES(day -> day.deploy("replicas: 1", "replicas: 2")),
    SCALE_DATABASE(day -> day.world.scale(DB, 2)),
    OVERLAP(
        day -> day.deploy("replicas: 1}", "update_config: {order: start-first}}\n    init: true")),
    STOP(day -> day.type(StackSwitch.STOP, WORKER)),
    START(day -> day.type(StackSwitch.START)),
    RESTART(day -> day.type(StackSwitch.RESTART));

    private final Consumer<Day> action;

    Verb(Consumer<Day> action) {
      this.action = action;
    }
  }

  private static final Set<Verb> HARMLESS =
      Set.of(Verb.RELEASE, Verb.BAD_RELEASE, Verb.BAD_WORKER, Verb.START);

  @ParameterizedTest
  @EnumSource
  void every_verb_keeps_the_rules(State state) {
    Random random = new Random(state.ordinal());
    Verb[] verbs = Verb.values();
    int[] seconds = random.ints(verbs.length, 0, verbs.length).toArray();
    for (long first : SeedShare.current().of(0, verbs.length).toArray()) {
      Day day = new Day(state);
      day.run(verbs[(int) first]);
      day.run(verbs[seconds[(int) first]]);
      if (state != State.AFTER_A_RESET) {
        day.recover();
      }
    }
  }

  private static final class Day {
    private final Shop shop = new Shop();
    private final PolicyWorld world = shop.world;
    private final Set<String> stopped = new HashSet<>();
    private final List<Object> scene = new ArrayList<>();

    /** The node that has each volume. */
    private final Map<String, String> homes = new HashMap<>();

    private int checked;
    private int crashes;
    private boolean isReset;

    Day(State state) {
      scene.add(state);
      shop.attended = false;
      shop.isUnprotected = state == State.BEGAN_WITH_DOCKER;
      if (shop.isUnprotected) {
        // Without pins, web and worker would each get a copy of their files.
        List.of("n2", "n3").forEach(node -> world.set(node, Availability.PAUSE));
      }
      deploy("worker:1", "worker:0");
      settle();
      shop.deploy(FILE);
      settle();
      assertThat(shop.status().state()).isEqualTo(Rollout.CONVERGED);
      homes.put("shop_rows", world.nodesOf(DB).getFirst());
      homes.put("shop_files", world.nodesOf(WEB).getFirst());
      homes.forEach(shop.disks::fill);
      checked = world.entries().size();
      switch (state) {
        case WORKER_CRASHES -> IntStream.range(0, 3).forEach(_ -> shop.crash(WORKER));
        case WEB_STOPPED -> type(StackSwitch.STOP, WEB);
        case DB_STOPPED -> type(StackSwitch.STOP, DB);
        case ALL_STOPPED -> type(StackSwitch.STOP);
        case DURING_A_RELEASE -> {
          shop.deploy(FILE.replace("web:1", "web:2").replace(":17", ":17\n    init: true"));
          world.pass(1);
        }
        case AFTER_A_FAILED_RELEASE -> {
          deploy("worker:1", "worker:broken");
          settle();
        }
        case MACHINE_DRAINED -> world.set(homes.get("shop_rows"), Availability.DRAIN);
        case MACHINE_OFF -> world.set(homes.get("shop_rows"), NodeState.DOWN);
        case AFTER_A_RESET -> {
          world.set(homes.get("shop_rows"), NodeState.DOWN);
          for (String data : List.of("shop_rows", "shop_files")) {
            world.submit(DataReset.command(data, DataReset.plan(world.state(), data).nodeId()));
          }
          homes.clear();
          isReset = true;
          stopped.addAll(List.of(WEB, WORKER));
        }
        case BEGAN_WITH_DOCKER -> {
          shop.isUnprotected = false;
          List.of("n2", "n3").forEach(node -> world.set(node, Availability.ACTIVE));
        }
      }
    }

    void deploy(String old, String next) {
      shop.deploy(FILE.replace(old, next));
    }

    void type(StackSwitch verb, String... services) {
      check();
      world.submit(verb.command("shop", new ServiceNames(List.of(services))));
      if (verb == StackSwitch.STOP) {
        stopped.addAll(services.length > 0 ? List.of(services) : List.of(DB, WEB, WORKER));
      } else {
        stopped.retainAll(isReset ? Set.of(WEB, WORKER) : Set.of());
      }
    }

    /** Does what the client does. The way back must not be refused. */
    void releaseAndGoBack(String service) {
      String bad = service + ":broken-" + scene.size();
      deploy(service + ": {image: '" + service + ":1", service + ": {image: '" + bad);
      crashes = 0;
      settle();
      if (crashes < Rollout.ATTEMPTS || !world.starts().contains(bad)) {
        return; // it is stopped, or waits
      }
      assertThat(shop.status().verdictOrState()).as("%s", scene).isEqualTo(Rollout.FAILED);
      String request = "{\"From\":%s,\"UnlessConverted\":true}";
      assertThatCode(() -> shop.rollBack(request.formatted(shop.stack().newestNumber())))
          .as("%s: a failed release goes back", scene)
          .doesNotThrowAnyException();
      settle();
      assertThat(
              shop.stack().services().stream()
                  .filter(one -> one.name().endsWith(service))
                  .flatMap(one -> world.running(one.name()).stream()))
          .as("%s: what worked runs again", scene)
          .singleElement()
          .matches(task -> !isBroken(task));
    }

    void run(Verb verb) {
      scene.add(verb);
      try {
        verb.action.accept(this);
      } catch (RejectedException refused) {
        assertThat(isReset || !HARMLESS.contains(verb))
            .as("%s: %s", scene, refused.getMessage())
            .isTrue();
      }
      settle();
      check();
    }

    /** The machines return, and the first file runs again without a consent. */
    void recover() {
      scene.add("recovery");
      for (String node : Set.copyOf(homes.values())) {
        world.set(node, NodeState.READY);
        world.set(node, Availability.ACTIVE);
      }
      assertThatCode(() -> shop.deploy(FILE)).as("%s", scene).doesNotThrowAnyException();
      settle();
      type(StackSwitch.START);
      settle();
      check();
      for (String service : List.of(DB, WEB, WORKER)) {
        assertThat(world.running(service)).as("%s: %s", scene, shop.status()).hasSize(1);
      }
    }

    /** Lets the migration complete, and broken images crash. */
    private void settle() {
      for (int second = 0; second < 40; second++) {
        DataSearch.ofWaiting(world.state())
            .flatMap(search ->
                search.resultCommand(
                    world.state(),
                    shop.disks.ask(search.nodes(), search.query()),
                    Successors::refusalOn))
            .ifPresent(world::submit);
        world.pass(1);
        for (Service service : shop.stack().services()) {
          for (Task task : world.running(service.name())) {
            if (isBroken(task)) {
              crashes++;
              world.end(List.of(task), TaskState.FAILED);
            } else if (service.name().equals(MIGRATE)) {
              world.end(List.of(task), TaskState.COMPLETE);
            }
          }
        }
      }
    }

    private boolean isBroken(Task task) {
      return world.state().templateOf(task).containerOrEmpty().imageOrEmpty().contains("broken");
    }

    /** Looks at each state since the last check. */
    private void check() {
      for (; checked < world.entries().size(); checked++) {
        ClusterState before = world.entries().get(checked - 1).state();
        ClusterState state = world.entries().get(checked).state();
        List<Task> running = state.tasks().stream().filter(BadStatesTest::runs).toList();
        assertThat(running)
            .filteredOn(task -> mounts(state, task).contains("shop_rows"))
            .filteredOn(
                task -> !isReset || !NodeConditions.isLost(state, task.nodeId().orElseThrow()))
            .as("%s: the database has one server", scene)
            .hasSizeLessThan(2);
        running.stream()
            .filter(task -> before.tasks().get(task.id()).filter(BadStatesTest::runs).isEmpty())
            .forEach(task -> checkStart(state, task));
      }
    }

    /** A renamed service counts as the same. */
    private void checkStart(ClusterState state, Task task) {
      String name =
          state
              .services()
              .get(task.serviceId().orElseThrow())
              .orElseThrow()
              .name()
              .replace("_new-", "_")
              .replace("_pg", "_db");
      assertThat(stopped).as("%s: what was stopped stays so", scene).doesNotContain(name);
      if (name.equals(MIGRATE)) {
        assertThat(stopped).as("%s: no migration runs into a restore", scene).doesNotContain(WEB);
        return;
      }
      boolean isApp = name.equals(WEB) || name.equals(WORKER);
      String data = isApp ? "shop_files" : "shop_rows";
      String node = RunningMove.nodeName(state, task.nodeId());
      homes.putIfAbsent(data, node);
      assertThat(mounts(state, task) + " on " + node)
          .as("%s: %s has its data", scene, name)
          .isEqualTo(
              data + (isApp ? ":/files" : ":/var/lib/postgresql/data") + " on " + homes.get(data));
    }
  }

  private static boolean runs(Task task) {
    return task.state() == TaskState.RUNNING;
  }

  private static String mounts(ClusterState state, Task task) {
    return state.templateOf(task).containerOrEmpty().mountsOrEmpty().stream()
        .map(mount -> mount.source().orElse("") + ":" + mount.target().orElse(""))
        .collect(Collectors.joining(","));
  }
}
