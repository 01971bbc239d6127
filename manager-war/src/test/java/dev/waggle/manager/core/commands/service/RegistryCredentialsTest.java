package dev.waggle.manager.core.commands.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which credentials a service has after it went back to its previous image. */
class RegistryCredentialsTest {
  private static final Optional<String> NONE = Optional.empty();
  private static final Optional<String> OLD = login("ci", "expired");
  private static final Optional<String> NEW = login("ci", "fresh");
  private static final Optional<String> OTHER = login("robot", "fresh");

  enum Way {
    ROLLBACK_PARAMETER,
    CONSOLE,
    FROM_PREVIOUS_SPEC
  }

  private final CommandRunner runner = new CommandRunner();

  private static Optional<String> login(String user, String password) {
    String json = "{\"username\":\"%s\",\"password\":\"%s\"}".formatted(user, password);
    return Optional.of(Base64.getUrlEncoder().encodeToString(json.getBytes(UTF_8)));
  }

  private static ServiceSpec spec(String image) {
    return ServiceSpec.of("web", TaskSpec.of(ContainerSpec.of(image)), ServiceMode.Replicated.ONE);
  }

  private Service web() {
    return runner.state().serviceNamed("web").orElseThrow();
  }

  private ServiceUpdate request(ServiceSpec spec, Optional<String> auth, AuthFrom from) {
    return new ServiceUpdate(web().version().index(), spec, auth, from);
  }

  private void deployed(String first, Optional<String> older, String next, Optional<String> newer) {
    runner.done(ServiceCommands.create(spec(first), older));
    runner.done(ServiceCommands.update("web", request(spec(next), newer, AuthFrom.SPEC)));
  }

  private Optional<String> after(Way way) {
    ServiceSpec previous = web().previousSpec().orElseThrow();
    runner.done(
        switch (way) {
          case ROLLBACK_PARAMETER ->
              ServiceCommands.rollback("web", request(web().spec(), NONE, AuthFrom.SPEC));
          case CONSOLE -> new ServiceRollback(Optional.empty(), true).command("web");
          case FROM_PREVIOUS_SPEC ->
              ServiceCommands.update("web", request(previous, NONE, AuthFrom.PREVIOUS_SPEC));
        });
    assertThat(web().spec()).isEqualTo(previous);
    return web().bookkeeping().registryAuth();
  }

  @ParameterizedTest
  @EnumSource
  void the_newest_stay_and_make_a_new_version_of_the_spec(Way way) {
    deployed("a.example/app:1", OLD, "a.example/app:2", OTHER);
    Service.Bookkeeping kept = web().bookkeeping();

    assertThat(after(way)).isEqualTo(OTHER);
    assertThat(web().bookkeeping().specVersion())
        .isNotIn(kept.specVersion(), kept.previousSpecVersion());
    assertThat(after(way)).as("and forward again").isEqualTo(OTHER);
  }

  @ParameterizedTest
  @EnumSource
  void another_registry_gets_its_own(Way way) {
    deployed("a.example/app:1", OLD, "b.example/app:2", NEW);

    assertThat(after(way)).isEqualTo(OLD);
    assertThat(after(way)).isEqualTo(NEW);
  }

  @Test
  void another_registry_that_needed_none_gets_none() {
    deployed("nginx", NONE, "b.example/app:2", NEW);
    assertThat(after(Way.ROLLBACK_PARAMETER)).isEmpty();
  }

  @Test
  void another_repository_gets_the_newest_of_the_same_account() {
    deployed("a.example/app:1", OLD, "a.example/next:2", NEW);
    assertThat(after(Way.ROLLBACK_PARAMETER)).isEqualTo(NEW);
  }

  @Test
  void another_repository_keeps_its_own_account() {
    deployed("a.example/app:1", OLD, "a.example/next:2", OTHER);
    assertThat(after(Way.ROLLBACK_PARAMETER)).isEqualTo(OLD);
  }

  @Test
  void what_a_client_sends_that_is_not_logged_in_replaces_nothing() {
    deployed("a.example/app:1", OLD, "a.example/app:2", Optional.of("e30="));
    assertThat(after(Way.ROLLBACK_PARAMETER)).isEqualTo(OLD);
  }

  @Test
  void blanks_around_credentials_count_as_little_as_for_the_agent() {
    deployed("a.example/app:1", OLD, "a.example/app:2", Optional.of("e30=\n"));
    assertThat(after(Way.ROLLBACK_PARAMETER)).isEqualTo(OLD);
  }

  @Test
  void those_that_come_with_the_rollback_are_the_newest() {
    deployed("a.example/app:1", OLD, "a.example/app:2", NONE);
    runner.done(ServiceCommands.rollback("web", request(web().spec(), NEW, AuthFrom.SPEC)));
    assertThat(web().bookkeeping().registryAuth()).isEqualTo(NEW);
  }

  @Test
  void an_update_back_to_the_previous_registry_gets_its_credentials() {
    deployed("a.example/app:1", OLD, "b.example/app:2", NEW);
    runner.done(
        ServiceCommands.update("web", request(spec("a.example/app:3"), NONE, AuthFrom.SPEC)));
    assertThat(web().bookkeeping().registryAuth()).isEqualTo(OLD);
  }
}
