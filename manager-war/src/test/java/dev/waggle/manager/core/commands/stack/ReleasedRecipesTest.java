package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.stack.Rollout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Users have copied the recipes of released versions, so they must give the same plans and specs as
 * then. Never change these copies. Those of 0.4 have only the files that a deploy reads.
 */
class ReleasedRecipesTest {
  /** The lines of the guide to backups, in a project that was deployed under the rules 1. */
  private static final String WITH_BACKUPS =
      """
      services:
        db: {image: postgres, volumes: ["uploads:/uploads"]}
        backup:
          extends: {file: backup/compose.yaml, service: postgres}
          environment: {POSTGRES_PASSWORD_FILE: /run/secrets/db_password}
          secrets: [db_password]
        backup-uploads:
          extends: {file: backup/compose.yaml, service: files}
          volumes: ["uploads:/data"]
      volumes: {uploads: {}}
      secrets:
        db_password: {environment: DB_PASSWORD}
        backup: {file: backup.env}
      """;

  /** The lines of the guide to backups for the jobs that came with 0.5. */
  private static final String WITH_MYSQL_BACKUPS =
      """
      services:
        mysql:
          extends: {file: backup/compose.yaml, service: mysql}
          environment: &login {MYSQL_DATABASE: blog, MYSQL_USER: clerk, MYSQL_PASSWORD: word}
        mariadb:
          extends: {file: backup/compose.yaml, service: mariadb}
          environment: *login
      secrets:
        backup: {file: backup.env}
      """;

  private final Checkout checkout = new Checkout();
  private final List<String> lines = new ArrayList<>();

  @Test
  void the_recipes_of_0_4_are_deployed_as_then() throws IOException {
    recordTutorial("2d70465");

    lines.replaceAll(line -> line.replace(" Encrypted", "")); // 0.4 did not say it in the plan
    Checkout.assertAsReleased("2d70465-recipes.txt", lines);
  }

  @Test
  void the_recipes_of_0_5_are_deployed_as_then() throws IOException {
    checkout.variables.put("COMPOSE_PROFILES", "backup");
    recordTutorial("e96d416");
    checkout.files.put("compose.yaml", WITH_MYSQL_BACKUPS);
    record("blog", 2);

    copy("e96d416", "address", "");
    checkout.variables.putAll(Map.of("ADDRESS", "192.0.2.7", "HCLOUD_TOKEN", "a token"));
    record("address", 2);

    copy("e96d416", "postgres", "postgres/");
    checkout.files.put("compose.yaml", "include: [postgres/single.yaml]");
    record("single", 2);
    copy("e96d416", "shop", "");
    checkout.variables.putAll(
        Map.of("COMPOSE_FILE", "compose.replicated.yaml", "SITE", "replicated.test"));
    record("replicated", 2);

    Checkout.assertAsReleased("e96d416-recipes.txt", lines);
  }

  @Test
  void a_missing_line_does_not_put_the_shop_back_on_its_single_database() throws IOException {
    checkout.variables.put("COMPOSE_PROFILES", "backup");
    recordTutorial("e96d416");
    checkout.world.submit(new SiteVerdict("shop", 1, Rollout.CONVERGED));
    copy("e96d416", "postgres", "postgres/");
    copy("e96d416", "shop", "");
    checkout.variables.put("COMPOSE_FILE", "compose.replicated.yaml");
    record("shop", 2);
    checkout.world.submit(new SiteVerdict("shop", 2, Rollout.CONVERGED));

    checkout.variables.remove("COMPOSE_FILE");
    assertThat(checkout.deploy("shop", 2))
        .singleElement()
        .asString()
        .endsWith("add --use-data shop_data");
  }

  /** HTTPS, alerts, the shop, and a project with backup jobs under both rules. */
  private void recordTutorial(String version) throws IOException {
    installWireGuard();
    doWhatTheSetUpsDo();
    copy(version, "https", "");
    record("https", 2);
    copy(version, "alerts", "");
    record("alerts", 2);

    copy(version, "backup", "backup/");
    checkout.files.put("backup.env", "RESTIC_PASSWORD=x");
    copy(version, "shop", "");
    record("shop", 2);
    checkout.files.put("compose.yaml", WITH_BACKUPS);
    record("old", 1);
    record("new", 2);
  }

  private void installWireGuard() {
    String json = "{\"Reported\":{\"Carries\":true,\"TunnelKey\":\"key\"}}";
    Optional<NodeNetwork> network = Optional.of(EngineJson.log().fromJson(json, NodeNetwork.class));
    checkout.world.change(draft -> {
      for (Node node : draft.state().nodes()) {
        draft.put(node.withBookkeeping(node.bookkeeping().withNetwork(network)));
      }
    });
  }

  private void doWhatTheSetUpsDo() {
    Stream.of("ingress", "web", "metrics")
        .map(name ->
            "{\"Name\":\"%s\",\"Driver\":\"overlay\",\"Ingress\":%s}"
                .formatted(name, name.equals("ingress")))
        .map(json -> NetworkCommands.create(EngineJson.api().fromJson(json, NetworkSpec.class)))
        .forEach(checkout.world::submit);
    Stream.of("https_state", "https_token")
        .map("{\"Name\":\"%s\",\"Data\":\"YQ==\"}"::formatted)
        .map(json -> SecretCommands.create(EngineJson.api().fromJson(json, SecretSpec.class)))
        .forEach(checkout.world::submit);
    checkout.variables.putAll(
        Map.of(
            "EMAIL", "anna@shop.test",
            "ACME", "https://ca.test/directory",
            "ALERTS_CONFIG", "route: {receiver: you}",
            "ALERTS_RECEIVER", "webhook_configs: []",
            "HEARTBEAT", "off",
            "SITE", "shop.test",
            "DB_PASSWORD", "a password"));
  }

  private void copy(String version, String recipe, String to) throws IOException {
    Path directory = Checkout.RELEASED.resolve(version + "-recipes").resolve(recipe);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        checkout.files.put(to + directory.relativize(file), Files.readString(file));
      }
    }
  }

  private void record(String stack, int rules) {
    lines.add("# %s; rules %d".formatted(stack, rules));
    List<String> outcome = checkout.deploy(stack, rules);
    assertThat(outcome).noneMatch(line -> line.startsWith("refused"));
    lines.addAll(outcome);
    new Stack(checkout.world.state(), stack)
        .content().services().stream()
            .map(spec -> EngineJson.api().toJson(spec).replaceAll("ID\":\"\\w+", "ID\":\""))
            .forEach(lines::add);
    lines.add("");
  }
}
