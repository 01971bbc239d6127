package dev.waggle.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.convert.Build;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Recipe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecipeTest {
  private static Folder project(String compose) {
    return Folder.of(compose).file(".env", "DB_PASSWORD=a\nADDRESS=203.0.113.9\nHCLOUD_TOKEN=b");
  }

  private static Map<String, Payload> example(String name) throws IOException {
    Map<String, Payload> found = new TreeMap<>();
    try (Stream<Path> files = Files.list(Path.of("../../examples", name))) {
      for (Path file : files.filter(one -> !one.endsWith("__pycache__")).toList()) {
        found.put(file.getFileName().toString(), Payload.of(Files.readAllBytes(file)));
      }
    }
    return found;
  }

  @Test
  void each_recipe_has_all_files_of_its_example() throws IOException {
    for (String name : BundledRecipes.NAMES) {
      assertThat(BundledRecipes.read(name, "0.7.0").files())
          .as("BundledRecipes.FILES for " + name)
          .isEqualTo(example(name));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "postgres, waggle:postgres, compose.yaml",
    "postgres, waggle:postgres/single.yaml, single.yaml",
    "address, waggle:address, compose.yaml"
  })
  void the_name_gives_the_objects_that_a_copy_gives(String name, String path, String file)
      throws IOException {
    Folder copy = project("include: [%s/%s]".formatted(name, file));
    example(name).forEach((each, bytes) -> copy.file(name + "/" + each, bytes.bytes()));
    Folder named = project("include: [%s]".formatted(path));

    LoadedStack loaded = named.load();

    assertThat(loaded.isRefused()).as(named.notes()).isFalse();
    assertThat(loaded.specs()).isEqualTo(copy.load().specs());
    assertThat(named.touched().files()).containsOnlyKeys("compose.yaml", ".env");
    assertThat(loaded.kept().composeFiles()).containsExactly("compose.yaml");
    assertThat(loaded.supplies()).noneMatch(supply -> Recipe.isPath(supply.input().name()));
    assertThat(loaded.kept().recipesOrEmpty()).extracting(Recipe::name).containsExactly(name);
  }

  @Test
  void a_file_in_a_subdirectory_extends_a_recipe_and_adds_its_settings() {
    Folder folder =
        project("include: [ops/jobs.yaml]")
            .file("ops/backup.env", "a")
            .file(
                "ops/jobs.yaml",
                """
                services:
                  save:
                    extends: {file: "waggle:backup", service: postgres}
                    build: {args: {POSTGRES: "postgres:17"}}
                secrets: {backup: {file: backup.env}}
                """);

    Build build = folder.load().builds().get("myshop_save");

    assertThat(folder.load().isRefused()).as(folder.notes()).isFalse();
    assertThat(build.context()).isEqualTo("./waggle:backup");
    assertThat(build.args()).containsKey("POSTGRES");
  }

  @Test
  void what_config_prints_loads_again() {
    Folder folder = project("include: [waggle:postgres]");

    LoadedStack again = project(folder.yaml()).load();

    assertThat(again.specs()).isEqualTo(folder.load().specs());
    assertThat(again.builds()).isEqualTo(folder.load().builds());
  }

  @ParameterizedTest
  @ValueSource(strings = {"waggle:postgresql", "'waggle:'", "waggle:../x/compose.yaml"})
  void an_unknown_name_is_refused_with_the_list(String name) {
    assertThat(project("include: [%s]".formatted(name)).notes())
        .startsWith("compose.yaml:1: include")
        .endsWith("name one of waggle:address, waggle:backup, waggle:postgres");
  }

  @ParameterizedTest
  @ValueSource(strings = {"one.yaml", "../compose.yaml", ""})
  void an_unknown_file_is_refused_with_the_list(String file) {
    assertThat(project("include: [waggle:postgres/%s]".formatted(file)).notes())
        .contains("the recipe has no such file", "single.yaml");
  }
}
