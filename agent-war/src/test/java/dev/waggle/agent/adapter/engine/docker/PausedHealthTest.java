package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.core.task.ContainerView.Health;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An engine calls a container unhealthy from its pause until the first good check after it. */
class PausedHealthTest {
  @ParameterizedTest
  @CsvSource({
    "paused,  0, 0, STARTING",
    "running, 0, 1, STARTING",
    "running, 2, 0, STARTING",
    "running, 3, 0, UNHEALTHY",
    "running, 4, 5, STARTING",
    "running, 1, 1, UNHEALTHY",
    "paused,  5, 5, UNHEALTHY"
  })
  void a_container_is_unhealthy_only_when_enough_checks_have_failed(
      String status, int failed, int retries, Health health) throws IOException {
    String container =
        """
        {"Id": "c", "Config": {"Healthcheck": {"Retries": %d}},
         "State": {"Status": "%s", "Health": {"Status": "unhealthy", "FailingStreak": %d}}}
        """
            .formatted(retries, status, failed);

    assertThat(ContainerStates.view(new ObjectMapper().readTree(container)).health())
        .isEqualTo(health);
  }
}
