package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.BundledRecipes;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.StackRecipes;
import dev.waggle.node.WaggleVersion;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys a recipe through a {@code docker} that notes its call, and copies the context. */
class RecipeBuildTest {
  @TempDir Path home;
  private Session user;

  @BeforeEach
  void project() throws IOException {
    user = new Session(home);
    user.file("compose.yaml", "include: [waggle:postgres]");
    user.file(".env", "DB_PASSWORD=a");
    Path docker = home.resolve("docker");
    Files.writeString(
        docker,
        "#!/bin/sh\necho \"$*\" >$HOME/call\nfor last; do :; done\nrm -rf $HOME/context; cp -pR $last $HOME/context\n");
    assertThat(docker.toFile().setExecutable(true)).isTrue();
    user.answer("/services", Session.json(200, "[]"));
    user.answer(
        Paths.IMAGES,
        Session.json(200, "[]"),
        Session.error(404, "No such image"),
        Session.json(
            200, "{'aux':{'Name':'waggle.invalid/shop_pg:" + "a".repeat(32) + "','Size':1}}\n"));
    stackHas(StackRecipes.NONE);
  }

  private void stackHas(StackRecipes recipes) {
    user.answer(
        "defaults",
        Session.json(
            200,
            "{'Dialect':'compose','Kept':{},'Recipes':%s}"
                .formatted(EngineJson.api().toJson(recipes))));
  }

  private static List<Recipe> other(String version) {
    Map<String, Payload> files = BundledRecipes.read("postgres", version).files();
    files.put("heal.sh", Payload.of("other".getBytes(StandardCharsets.UTF_8)));
    return List.of(Recipe.of("postgres", version, files));
  }

  /** Returns the call of the build. */
  private String deploy(String options) throws IOException {
    assertThat(user.type("deploy" + options)).as(user.err).isZero();
    return Files.readString(home.resolve("call")).strip();
  }

  private static String tag(String call) {
    return call.replaceFirst(".*--tag=(\\S*):.*", "$1");
  }

  @Test
  void it_is_built_from_files_that_are_the_same_everywhere_and_do_not_stay() throws IOException {
    String call = deploy("");

    Path script = home.resolve("context/member.sh");
    assertThat(script).hasSameBinaryContentAs(Path.of("../../examples/postgres/member.sh"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(script)))
        .isEqualTo("rw-r--r--");
    assertThat(Files.getLastModifiedTime(script)).hasToString("2000-01-01T00:00:00Z");
    assertThat(Path.of(call.substring(call.lastIndexOf(' ') + 1))).doesNotExist();
    assertThat(user.err).doesNotContain("outside");
    assertThat(user.deploys().getFirst().files()).containsOnlyKeys("compose.yaml", ".env");
    assertThat(tag(deploy(""))).isEqualTo(tag(call)).matches(".*/shop_pg-\\w{16}");
  }

  @Test
  void the_projects_settings_build_the_deployed_database_recipe_until_it_is_updated()
      throws IOException {
    stackHas(new StackRecipes(other("0.6.9"), false));
    user.file(
        "compose.yaml",
        """
        include: [waggle:postgres]
        services: {pg: {build: {args: {POSTGRES: "postgres:17"}, labels: {dev.waggle.keep-image: "2"}}}}
        """);

    assertThat(deploy("")).contains("keep-image=2", "--build-arg=POSTGRES");
    assertThat(home.resolve("context/heal.sh")).hasContent("other");
    assertThat(user.deploys().getFirst().recipes().orElseThrow())
        .extracting(Recipe::version)
        .containsExactly(WaggleVersion.TEXT);

    deploy(" --update-recipes");
    assertThat(home.resolve("context/heal.sh")).content().startsWith("#!");
    assertThat(user.deploys().getFirst().updateRecipes()).contains(true);
  }

  @ParameterizedTest
  @CsvSource({"99.0.0, false, is older", "0.6.9, true, a key changes no recipe"})
  void an_older_client_and_a_key_build_what_is_deployed(String version, boolean isKey, String why)
      throws IOException {
    stackHas(new StackRecipes(other(version), isKey));

    assertThat(user.type("deploy --update-recipes")).isEqualTo(1);
    assertThat(user.err).contains(why);
    assertThat(home.resolve("call")).doesNotExist();

    deploy("");
    assertThat(home.resolve("context/heal.sh")).hasContent("other");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--no-build", "--only db"})
  void a_deploy_that_may_leave_its_image_offers_no_other_recipe(String option) {
    stackHas(new StackRecipes(other("0.6.9"), false));

    assertThat(user.type("deploy " + option)).as(user.err).isZero();

    assertThat(user.deploys().getFirst().recipes()).contains(other("0.6.9"));
  }

  @Test
  void a_leader_of_0_6_is_refused_before_the_build() {
    user.answer("defaults", Session.json(200, "{'Dialect':'compose','Rules':1}"));

    assertThat(user.type("deploy")).isEqualTo(1);

    assertThat(user.err).contains("Waggle 0.6, which does not know the recipe waggle:postgres");
    assertThat(home.resolve("call")).doesNotExist();
  }
}
