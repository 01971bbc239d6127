package dev.waggle.manager.core.commands.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Use;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares every write of a spec, with every policy and mode, to a recording. After an intended
 * change, copy {@code target/service-writes.txt} to the test resources, and review the difference.
 */
class RecordedWritesTest {
  private static final String RECORDING = "service-writes.txt";
  private static final String DEPENDS = "dev.waggle.depends-on: db";
  private static final String PINNED = "dev.waggle.volumes: pinned";
  private static final String RUN = "dev.waggle.run: --shm-size 1g";
  private static final String CRON = "dev.waggle.cron: 15 3 * * *";
  private static final String INGRESS =
      "{\"Name\":\"ingress\",\"Driver\":\"overlay\",\"Ingress\":true}";
  private static final String AUTOSCALE =
      "dev.waggle.autoscale: 1-4, dev.waggle.autoscale.cpu: 50%";

  private final List<String> lines = new ArrayList<>();

  @Test
  void every_write_gives_the_recorded_result() throws IOException {
    recordMode("replicated", DEPENDS, RUN, PINNED, AUTOSCALE, "dev.waggle.rebalance: auto");
    recordMode("global", DEPENDS, RUN);
    recordMode("replicated-job", DEPENDS, RUN, PINNED, CRON, CRON + ", " + DEPENDS);
    recordMode("global-job", DEPENDS, RUN, CRON);
    recordScene("replicated", AUTOSCALE, PINNED);
    recordErrors();
    recordCycle();

    Files.write(Path.of("target", RECORDING), lines);
    try (InputStream recorded = getClass().getResourceAsStream("/" + RECORDING)) {
      assertThat(Path.of("target", RECORDING))
          .hasContent(new String(recorded.readAllBytes(), UTF_8));
    }
  }

  private void recordMode(String mode, String... policies) {
    recordScene(mode, "", "");
    for (String labels : policies) {
      recordScene(mode, labels, labels);
      recordScene(mode, "", labels);
      recordScene(mode, labels, "");
    }
  }

  /** Releases 1 and 3 have the first labels, release 2 the second. */
  private void recordScene(String mode, String first, String second) {
    String title = "%s, from {%s} to {%s}".formatted(mode, first, second);
    WriteScene scene = updated(mode, first, second);
    scene.world.pass(30);
    recordCommands(title, scene, first);
    if (second.equals(AUTOSCALE)) {
      scene.world.use(_ -> Use.of(100_000_000, 1));
      recordDecider("autoscale", scene, () -> scene.world.pass(60));
      recordCommands(title + ", autoscaled", scene, first);
    }
    if (!mode.endsWith("job")) {
      WriteScene failing = updated(mode, first, second);
      failing.world.pass(second.equals(DEPENDS) ? 10 : 0);
      recordDecider("task fails", failing, () -> failRelease2(failing));
    }
    if (second.contains(DEPENDS)) {
      WriteScene held = updated(mode, first, second);
      held.world.force("shop_db");
      held.world.pass(2);
      recordCommands(title + ", held", held, first);
      recordDecider("dependency fails", held, () -> held.shop.crash("shop_db"));
    }
  }

  private static WriteScene updated(String mode, String first, String second) {
    WriteScene scene = new WriteScene(mode, first);
    scene.world.submit(scene.update(scene.spec(2, second), Optional.of("login-2")));
    return scene;
  }

  private static void failRelease2(WriteScene scene) {
    scene.world.end(
        scene.world.tasks(WriteScene.WEB).stream()
            .filter(
                task -> task.bookkeeping().specVersion() == scene.web().bookkeeping().specVersion())
            .toList(),
        TaskState.FAILED);
  }

  /** Each command starts from the same state. Its line has the facts that it changes. */
  private void recordCommands(String title, WriteScene scene, String labels) {
    List<String> before = scene.facts(scene.world.state());
    lines.add("# " + title);
    lines.add("before: " + String.join(" ", before));
    scene
        .writes(labels)
        .forEach((name, commands) ->
            recordAnswer(
                name,
                () -> {
                  Draft draft = scene.decide(commands);
                  return changes(before, scene.facts(draft.state()))
                      + (draft.writtenServices().isEmpty() ? " unmarked" : "");
                }));
  }

  private void recordDecider(String name, WriteScene scene, Runnable event) {
    List<String> before = scene.facts(scene.world.state());
    event.run();
    lines.add(name + ": " + changes(before, scene.facts(scene.world.state())));
  }

  private void recordAnswer(String name, Supplier<String> write) {
    try {
      lines.add(name + ": " + write.get());
    } catch (RejectedException refused) {
      lines.add(
          name + ": refused: " + refused.rejection().message().replaceAll("new\\d{22}", "ID"));
    }
  }

  private static String changes(List<String> before, List<String> after) {
    return before.equals(after)
        ? "same"
        : after.stream().filter(fact -> !before.contains(fact)).collect(Collectors.joining(" "));
  }

  /** Each request has one fault less than the last, so the answers show the order of the checks. */
  private void recordErrors() {
    lines.add("# order of errors");
    recordOrder(
        "create",
        "label network port secret name cycle",
        request -> ServiceCommands.create(request.spec(), Optional.empty()));
    recordOrder(
        "update",
        "network secret mode name label login port version cycle",
        request -> ServiceCommands.update("web", request));
    recordOrder(
        "rollback",
        "secret mode name no-previous old-port old-cycle version",
        request -> ServiceCommands.rollback("web", request));
    recordOrder(
        "operator rollback",
        "version no-previous old-port",
        request -> new ServiceRollback(Optional.of(request.version()), false).command("web"));
    recordOrder(
        "admin rollback",
        "version no-previous old-port old-cycle",
        request -> new ServiceRollback(Optional.of(request.version()), true).command("web"));
  }

  private void recordOrder(String name, String order, Function<ServiceUpdate, Command<?>> command) {
    List<String> all = List.of(order.split(" ", -1));
    for (int first = 0; first <= all.size(); first++) {
      List<String> faults = all.subList(first, all.size());
      PolicyWorld world = new PolicyWorld();
      world.submit(NetworkCommands.create(EngineJson.api().fromJson(INGRESS, NetworkSpec.class)));
      if (!name.equals("create")) {
        if (!faults.contains("no-previous") && !faults.contains("login")) {
          world.deploy(faulty(faults, "old-"));
        }
        world.deploy(faulty(List.of(), ""));
      }
      world.deploy(
          faulty(List.of("name", "port"), "").withLabels(Map.of("dev.waggle.depends-on", "web")));
      world.deploy(
          faulty(List.of(), "")
              .withName("api")
              .withLabels(Map.of("dev.waggle.depends-on", "other")));
      long version = world.state().serviceNamed("web").map(web -> web.version().index()).orElse(0L);
      ServiceUpdate request =
          new ServiceUpdate(
              faults.contains("version") ? 999 : version,
              faulty(faults, ""),
              Optional.empty(),
              ServiceUpdate.AuthFrom.PREVIOUS_SPEC);
      recordAnswer(
          name + " " + faults,
          () -> {
            world.submit(command.apply(request));
            return "accepted";
          });
    }
  }

  private static ServiceSpec faulty(List<String> faults, String prefix) {
    Predicate<String> has = fault -> faults.contains(prefix + fault);
    String json =
        """
        {"Name":"%s", "Mode":{"%s":{}}, "Labels":{"%s":"api", "%s":"never"},
         "EndpointSpec":{"Ports":[%s]},
         "TaskTemplate":{"Networks":[%s], "ContainerSpec":{"Image":"web", "Secrets":[%s]}}}
        """
            .formatted(
                has.test("name") ? "other" : "web",
                has.test("mode") ? "Global" : "Replicated",
                has.test("cycle") ? "dev.waggle.depends-on" : "a",
                has.test("label") ? "dev.waggle.volumes" : "b",
                has.test("port") ? "{'TargetPort':80,'PublishedPort':80}" : "",
                has.test("network") ? "{'Target':'gone'}" : "",
                has.test("secret")
                    ? "{'SecretID':'gone','SecretName':'gone','File':{'Name':'a'}}"
                    : "");
    return EngineJson.api().fromJson(json.replace('\'', '"'), ServiceSpec.class);
  }

  private void recordCycle() {
    WriteScene scene = updated("replicated", DEPENDS, "");
    ServiceSpec db = scene.world.stored("shop_db").spec();
    scene.world.deploy(db.withLabels(Map.of(Labels.STACK, "shop", "dev.waggle.depends-on", "web")));
    recordCommands("the previous spec would close a dependency cycle", scene, DEPENDS);
    recordDecider("task fails", scene, () -> failRelease2(scene));
  }
}
