package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptInputsTest {
  private static final String FILE =
      """
      x-check: ${PW:?}
      secrets: {pw: {environment: PW}, key: {file: key.txt}, all: {file: .env}}
      services:
        web:
          image: web:${TAG}
      """;

  private final Shop shop = new Shop();

  KeptInputsTest() {
    shop.files.putAll(Map.of(".env", "PW=hunter1\nTAG=1", "key.txt", "A=hunter2"));
    shop.deploy(FILE);
    shop.files.clear();
  }

  private DeployRequest keeping(String yaml) {
    return shop.request(yaml).withKeep(KeptInputs.text(shop.stack().newest().orElseThrow()).kept());
  }

  @Test
  void secrets_survive_edits_until_they_are_sent_again() {
    for (String user : List.of("a", "b")) {
      assertThat(shop.deploy(keeping(FILE + "    user: " + user)).plan().orElseThrow().changes())
          .singleElement()
          .matches(change -> change.name().equals("shop_web"));
    }
    shop.files.put("key.txt", "new");
    shop.deploy(keeping(FILE));
    assertThat(shop.key().spec().data()).contains(Shop.bytes("new"));
  }

  @Test
  void a_checkout_keeps_single_variables_and_what_only_has_left_out() {
    String file = FILE + "  job: {image: job, environment: [TOKEN], env_file: job.env}";
    shop.files.putAll(
        Map.of(
            ".env", "PW=1\nTAG=1\nTOKEN=t\nCOMPOSE_PROFILES=a", "key.txt", "k", "job.env", "A=b"));
    shop.deploy(file.replace(", all: {file: .env}", ""));
    shop.files.put(StackSource.ONLY_FILE, "services: {job: {profiles: [--only]}, web: {user: a}}");
    shop.deploy(
        shop.request(file.replace(", all: {file: .env}", ""))
            .withCompose(List.of("compose.yaml", StackSource.ONLY_FILE)));
    shop.files.clear();
    shop.files.put(".env", "TAG=2");

    KeptNames names = KeptInputs.names(shop.stack(), ComposeLoader::fileVariables);
    List<Input> lacking =
        names.inputs().stream().filter(input -> !input.name().matches("TAG|\\.env")).toList();
    StackPlan plan =
        shop.deploy(shop.request(file.replace(", all: {file: .env}", "")).withKeep(lacking))
            .plan()
            .orElseThrow();

    assertThat(names.compose()).containsExactly("compose.yaml");
    assertThat(names.profiles()).containsExactly("a");
    assertThat(Shop.lines(plan.changes())).containsExactly("update shop_web Image User");
  }

  @Test
  void a_kept_line_follows_a_new_value_of_what_it_refers_to() {
    String file = "services: {web: {image: '${IMAGE}'}}";
    shop.files.put(".env", "TAG=1\nIMAGE=web:${TAG}");
    shop.deploy(file);
    shop.files.clear();

    for (String tag : List.of("2", "3")) {
      List<Input> all = KeptInputs.names(shop.stack(), ComposeLoader::fileVariables).inputs();
      shop.deploy(shop.request(file).withKeep(all).withVariables(Map.of("TAG", tag)));
      assertThat(shop.image("shop_web")).isEqualTo("web:" + tag);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "    user: ${PW:-a}",
        "    env_file: a${PW}",
        "    environment: [PW]",
        "    env_file: key.txt",
        "    label_file: key.txt",
        "    volumes: [./key.txt:/a]",
        "include: [key.txt]",
        "configs: {c: {file: key.txt}}",
        "configs: {c: {environment: PW}}"
      })
  void what_a_secret_restores_must_be_sent_for_any_other_use(String keys) {
    LoadedStack loaded = StackFiles.load(shop.stack(), keeping(FILE + keys)).loaded();

    assertThat(loaded.missing()).anyMatch(input -> keys.contains(input.name()));
    assertThat(loaded.specs().configs()).isEmpty();
    assertThat(
            EngineJson.api()
                .toJson(List.of(loaded.specs().services(), loaded.notes(), loaded.missing())))
        .doesNotContain("hunter");
  }

  @Test
  void an_edit_that_changes_no_spec_is_kept_unless_it_comes_with_only() {
    StackRevision first = shop.stack().newest().orElseThrow();
    String edited = FILE + "# a comment";
    shop.deploy(keeping(edited));
    StackRevision kept = shop.stack().newest().orElseThrow();
    assertThat(KeptInputs.text(kept).files()).containsEntry("compose.yaml", Shop.bytes(edited));
    assertThat(kept.number()).isEqualTo(first.number());
    assertThat(kept.bytes()).isGreaterThan(first.bytes());

    shop.deploy(keeping(edited));
    shop.deploy(keeping(edited).withDirectory(Optional.of("/builds/2")));
    shop.files.put(StackSource.ONLY_FILE, "services: {}");
    shop.deploy(keeping(FILE).withCompose(List.of("compose.yaml", StackSource.ONLY_FILE)));
    assertThat(shop.stack().newest()).containsSame(kept);
  }
}
