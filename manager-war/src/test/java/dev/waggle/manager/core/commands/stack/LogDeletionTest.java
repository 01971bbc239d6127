package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.agents.logs.LogSettings;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.DeletedLogs;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogDeletionTest {
  @Test
  void a_stack_that_still_runs_is_refused_because_its_tasks_would_keep_no_log() {
    Service web = service("web").build();
    CommandRunner runner =
        new CommandRunner(
            cluster(),
            () -> Stream.of(web.withSpec(web.spec().withLabels(Map.of(Labels.STACK, "shop")))));
    assertThat(runner.refused(() -> LogDeletion.of("shop"))).contains("still has services");
  }

  @Test
  void the_tombstones_of_many_short_lived_stacks_are_limited() {
    CommandRunner runner = new CommandRunner(cluster());
    for (int i = 0; i <= LogDeletion.MAX_STACKS; i++) {
      runner.done(LogDeletion.of("review-" + i));
    }
    assertThat(LogSettings.of(runner.state()).deleted())
        .extracting(DeletedLogs::stack)
        .hasSize(LogDeletion.MAX_STACKS)
        .doesNotContain("review-0");
  }
}
