package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class OnlyOptionTest {
  private final Session user;

  OnlyOptionTest(@TempDir Path home) throws IOException {
    user = new Session(home);
    user.file(
        "compose.yaml",
        """
        include: [mail.yaml]
        services:
          web: {image: web, depends_on: {db: {condition: service_started}}}
          db: {image: db}
          admin: {image: admin, profiles: [tools]}
        """);
    user.file("mail.yaml", "services: {mail: {image: mail}}");
    user.file("compose.override.yaml", "services: {backup: {image: backup}}");
  }

  @ParameterizedTest
  @EnumSource
  void the_leader_loads_only_the_named_services(Dialect dialect) {
    String line = "deploy --only db,backup --dialect " + dialect.name().toLowerCase(Locale.ROOT);
    assertThat(user.type(line)).as(user.err).isZero();

    StackSource sent = user.deploys().getFirst().source();
    LoadedStack loaded = ComposeLoader.load(Optional.of("shop"), dialect, sent, Sources.of(sent));
    assertThat(loaded.specs().services())
        .map(spec -> spec.name().orElseThrow())
        .containsExactlyInAnyOrder("shop_db", "shop_backup");
    assertThat(loaded.inactive()).containsExactlyInAnyOrder("shop_web", "shop_admin", "shop_mail");
    assertThat(loaded.notes())
        .map(Note::format)
        .anyMatch(note -> note.endsWith("services.web: is left out by --only"))
        .anyMatch(note -> note.matches(".*services.admin: .* none of its profiles is active"));
  }

  @Test
  void a_service_gets_the_spec_that_a_whole_deploy_gives_it() throws IOException {
    user.file(
        "compose.yaml",
        """
        services:
          web: {image: web, depends_on: {migrate: {condition: service_completed_successfully}}}
          migrate: {image: web, depends_on: [db]}
          db: {image: db}
        """);
    List<ServiceSpec> all = specs("deploy");

    for (String service : List.of("web", "migrate", "db")) {
      assertThat(specs("deploy --only " + service)).hasSize(1).isSubsetOf(all);
    }
  }

  private List<ServiceSpec> specs(String line) {
    assertThat(user.type(line)).as(user.err).isZero();
    StackSource sent = user.deploys().getFirst().source();
    return ComposeLoader.load(Optional.of("shop"), Dialect.COMPOSE, sent, Sources.of(sent))
        .specs()
        .services();
  }

  @Test
  void a_service_of_an_active_profile_is_left_out_too() {
    assertThat(user.type("deploy --only db --profile tools")).as(user.err).isZero();
  }

  @Test
  void all_services_may_be_named() {
    assertThat(user.type("deploy --only db,backup --only web,mail")).as(user.err).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--only database | is no active service",
        "--only , | is no active service",
        "--only admin | is no active service",
        "--only db --profile * | an active profile"
      })
  void a_choice_that_cannot_be_kept_deploys_nothing(String options, String why) {
    assertThat(user.type("deploy " + options)).isEqualTo(1);
    assertThat(user.err).contains(why);
    assertThat(user.deploys()).isEmpty();
  }
}
