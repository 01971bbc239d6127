package dev.waggle.manager.app.manager;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.payload.Payloads;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.manager.core.membership.cluster.HostEngine.Failed;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.policy.Label;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RegistryWatchTest {
  private final CommandRunner runner = new CommandRunner(Clusters.cluster());
  private Optional<Failed> answer = Optional.of(new Failed(RegistryError.DENIED, "token expired"));
  private int checks;
  private final RegistryWatch watch =
      new RegistryWatch(
          () -> Optional.of(runner.state()),
          (_, _) -> {
            checks++;
            return answer;
          });

  private void store(String login) {
    runner.done(
        SecretCommands.create(
            Payloads.secret("login", login)
                .withLabels(
                    Map.of(Label.REGISTRY.key(), "r.test", Label.ON_CHANGE.key(), "replace"))));
  }

  private double afterNextCheck() {
    IntStream.range(0, RegistryWatch.TICKS_BETWEEN_CHECKS).forEach(_ -> watch.tick());
    return watch.metric().samples().getFirst().value();
  }

  @Test
  void a_refusal_stands_until_the_registry_accepts_the_login() {
    store("me:old");
    assertThat(afterNextCheck()).isOne();
    answer = Optional.of(Failed.unavailable("timeout"));
    assertThat(afterNextCheck()).isOne();
    assertThat(watch.warnings())
        .singleElement()
        .asString()
        .contains("login for r.test: token expired");
    answer = Optional.empty();
    assertThat(afterNextCheck()).isZero();
    answer = Optional.of(Failed.unavailable("timeout"));
    assertThat(afterNextCheck()).isZero();
    assertThat(checks).isEqualTo(4);
  }

  @Test
  void a_new_token_ends_the_warning_and_is_checked_at_once() {
    store("me:old");
    watch.tick();
    store("me:new");
    assertThat(watch.warnings()).isEmpty();
    watch.tick();
    assertThat(watch.warnings()).hasSize(1);
  }
}
