package dev.waggle.manager.core.commands.stackvalues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.BundledRecipes;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.stack.Checkout;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.commands.stackkey.ShopKey;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.RevisionText;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.values.Assignment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecipeVersionsTest {
  private static final String FILE =
      """
      include: [waggle:postgres/single.yaml]
      services:
        db: {environment: {OWN: "${OWN:-first}"}}
        save: {extends: {file: "waggle:backup", service: job}}
      """;

  private final ShopKey swarm = new ShopKey();
  private final Shop shop = swarm.shop;
  private final Laptop anna = new Laptop(swarm, "anna", FILE).with(".env", "DB_PASSWORD=a");
  private final Laptop key = new Laptop(swarm, "", FILE);

  /** Each has one service, whose variable FIX shows the recipe. */
  private static List<Recipe> recipes(String version, int fix) {
    String service = "services: {%s: {image: 'app:1', environment: {FIX: %s}, configs: [%s]}}\n";
    return List.of(
        Recipe.of(
            "postgres",
            version,
            Map.of(
                "single.yaml",
                    Shop.bytes(
                        service.formatted("db", fix, "conf") + "configs: {conf: {file: db.conf}}"),
                "db.conf", Shop.bytes("conf " + fix))),
        Recipe.of(
            "backup",
            version,
            Map.of("compose.yaml", Shop.bytes(service.formatted("job", fix, "")))));
  }

  private boolean deploy(Laptop from, String version, int fix, boolean updates) {
    return from.deploy(request ->
        request
            .withRecipes(Optional.of(recipes(version, fix)))
            .withUpdateRecipes(Optional.of(updates)));
  }

  private void release(Laptop from, String version, int fix, boolean updates) {
    assertThat(deploy(from, version, fix, updates)).as(from.said).isTrue();
    shop.converge();
  }

  private List<String> env(String service) {
    return shop.world
        .stored("shop_" + service)
        .spec()
        .taskTemplateOrEmpty()
        .containerOrEmpty()
        .env()
        .orElseThrow();
  }

  @Test
  void a_new_waggle_brings_its_fixes_but_to_the_database_only_on_request() {
    release(anna, "0.7.9", 1, false);

    release(anna, "0.7.10", 2, false);
    assertThat(env("save")).contains("FIX=2");
    assertThat(env("db")).contains("FIX=1");
    assertThat(anna.said)
        .contains("waggle:backup changes from the recipe of Waggle 0.7.9 to that of 0.7.10")
        .contains(
            "waggle:postgres stays that of Waggle 0.7.9", "0.7.10 may restart", "--update-recipes")
        .doesNotContain("shop_db");

    release(anna.edit("compose.yaml", "first", "second"), "0.7.10", 2, false);
    assertThat(env("db")).contains("FIX=1", "OWN=second");

    release(anna, "0.7.10", 2, true);
    assertThat(env("db")).contains("FIX=2", "OWN=second");
  }

  @Test
  void the_same_files_of_another_version_change_and_say_nothing() {
    release(anna, "0.7.1", 1, false);

    for (String version : List.of("0.7.0", "0.8.0")) {
      release(anna, version, 1, false);
      assertThat(anna.said).doesNotContain("waggle:");
      assertThat(shop.history()).hasSize(1);
    }
  }

  @Test
  void an_older_client_brings_no_older_recipe_back() {
    release(anna, "0.7.1", 2, false);

    release(anna, "0.7.1-SNAPSHOT", 1, false);
    assertThat(shop.history()).hasSize(1);
    assertThat(anna.said).contains("waggle:backup stays that of Waggle 0.7.1", "upgrade it");

    assertThat(deploy(anna, "0.7.0", 1, true)).isFalse();
    assertThat(anna.said).contains("is older");
  }

  @Test
  void a_key_keeps_the_deployed_recipes() {
    release(anna, "0.7.0", 1, false);

    release(key.edit("compose.yaml", "first", "second"), "0.8.0", 2, false);

    assertThat(env("db")).contains("FIX=1", "OWN=second");
    assertThat(env("save")).contains("FIX=1");
    assertThat(anna.stacks.defaults("shop").recipes().orElseThrow().deployed())
        .containsExactlyInAnyOrderElementsOf(recipes("0.7.0", 1));
    assertThat(deploy(key, "0.8.0", 2, true)).isFalse();
    assertThat(key.said).contains("an administrator must deploy");
  }

  /** An administrator's client would build it, and deploy it with all rights. */
  @Test
  void a_key_cannot_store_a_recipe_that_the_stack_lacks() {
    release(anna, "0.7.0", 1, false);
    Recipe forged =
        Recipe.of("address", "9.0.0", Map.of("compose.yaml", Shop.bytes("services: {}")));

    assertThat(
            key.edit("compose.yaml", "single.yaml", "single.yaml, waggle:address")
                .deploy(request -> request.withRecipes(Optional.of(List.of(forged)))))
        .isFalse();

    assertThat(key.said).contains("set ADDRESS");
    assertThat(key.stacks.defaults("shop").recipes().orElseThrow().deployed())
        .extracting(Recipe::name)
        .containsExactlyElementsOf(BundledRecipes.NAMES);
  }

  @Test
  void a_value_the_editor_an_export_and_a_rollback_need_no_client() {
    release(anna, "0.7.0", 1, false);
    release(anna, "0.7.1", 2, true);

    assertThat(anna.set(Assignment.set("OWN", "set"))).as(anna.said).isTrue();
    shop.converge();
    assertThat(env("db")).contains("FIX=2", "OWN=set");

    RevisionText text = anna.stacks.revision("shop", "3");
    assertThat(text.files()).containsOnlyKeys("compose.yaml");
    assertThat(text.kept()).noneMatch(input -> Recipe.isPath(input.name()));
    Laptop console = new Laptop(swarm, "anna", FILE.replace("OWN:", "MINE:"));
    console.isConsole = true;
    assertThat(console.deploy(request -> request.withKeep(text.kept()))).as(console.said).isTrue();
    shop.converge();
    assertThat(env("db")).contains("FIX=2");
    assertThat(StackFiles.export(shop.stack(), false)).contains("FIX", "MINE");

    assertThat(anna.rollBack(Optional.of(1L), Optional.empty())).as(anna.said).isTrue();
    shop.converge();
    assertThat(env("db")).contains("FIX=1", "OWN=set");
    release(anna, "0.7.1", 2, false);
    assertThat(env("db")).contains("FIX=1");
  }

  @Test
  void a_copy_changes_to_the_name_and_keeps_its_services_and_data() {
    Checkout project = new Checkout();
    BundledRecipes.read("postgres", "0.7.0")
        .files()
        .forEach((file, bytes) ->
            project.files.put("postgres/" + file, new String(bytes.bytes(), UTF_8)));
    project.files.put("compose.yaml", "include: [postgres/compose.yaml]");
    project.files.put(".env", "DB_PASSWORD=a");
    project.shop.deploy(project.request("shop"));
    project.shop.disks.settle(project.shop.world);

    project.files.keySet().removeIf(path -> path.startsWith("postgres/"));
    project.files.put("compose.yaml", "include: [waggle:postgres]");
    assertThat(project.shop.deploy(project.request("shop")).plan().orElseThrow().changes())
        .isEmpty();

    project.files.put("patroni.yml", "postgresql: {parameters: {max_connections: 200}}");
    project.files.put(
        "compose.yaml",
        "include: [waggle:postgres]\nservices: {pg: {volumes: [./patroni.yml:/recipe/project.yml:ro]}}");
    StackPlan plan = project.shop.deploy(project.request("shop")).plan().orElseThrow();
    assertThat(plan.useData()).isEmpty();
    assertThat(plan.changes())
        .extracting(StackPlan.Change::type)
        .containsExactlyInAnyOrder("config", "service");
  }

  @Test
  void it_waits_until_no_manager_runs_0_6() {
    shop.world.change(draft -> {
      Node other = shop.world.node("n2");
      draft.put(
          other
              .withSpec(other.spec().withRole(Role.MANAGER))
              .withBookkeeping(
                  other
                      .bookkeeping()
                      .withObservedRole(Role.MANAGER)
                      .withRaftId(Optional.of("n2"))
                      .withRelease(Optional.of(Release.OLDEST_PEER))));
    });

    assertThat(deploy(anna, "0.7.0", 1, false)).isFalse();
    assertThat(anna.said).contains("a recipe that comes with Waggle", "n2");
  }

  @Test
  void a_damaged_recipe_is_refused() {
    assertThat(deploy(anna, "next", 1, false)).isFalse();
    assertThat(anna.said).contains("Version must be like");

    assertThat(
            anna.deploy(request ->
                request.withRecipes(
                    Optional.of(List.of(new Recipe("postgres", "0.7.0", Shop.bytes("x")))))))
        .isFalse();
    assertThat(anna.said).contains("the recipe has no such file");
  }
}
