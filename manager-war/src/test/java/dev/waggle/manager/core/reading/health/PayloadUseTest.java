package dev.waggle.manager.core.reading.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.payload.Payloads;
import dev.waggle.manager.core.commands.payload.SecretCommands;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PayloadUseTest {
  @Test
  void a_registry_secret_is_used_by_the_services_that_pull_with_it() {
    CommandRunner runner =
        new CommandRunner(
            Clusters.cluster(),
            Clusters.service("web").image("r.test/web"),
            Clusters.service("db"));
    runner.done(
        SecretCommands.create(
            Payloads.secret("login", "me:pw").withLabels(Map.of(Label.REGISTRY.key(), "r.test"))));
    assertThat(PayloadUse.secrets(runner.state()).getFirst().services())
        .extracting(Service::name)
        .containsExactly("web");
  }
}
