package dev.waggle.manager.core.agents.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.protocol.logs.LogFrame;
import dev.waggle.protocol.logs.LogSelection;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogDetailsTest {
  private static String line(boolean idsOnly) {
    LogSelection selection = new LogSelection(true, true, false, 0, LogSelection.ALL);
    LogQuery order =
        new LogQuery(Clusters.serviceId("web"), Optional.empty(), selection, false, true, true, 1);
    LogFrame logFrame =
        new LogFrame(
            LogFrame.Kind.STDOUT,
            Clusters.taskId("t"),
            0,
            0,
            "PASSWORD=hunter2",
            StandardCharsets.UTF_8.encode("hello"));
    return StandardCharsets.UTF_8
        .decode(new LogFormatter(order, idsOnly).line("n1", logFrame))
        .toString();
  }

  @Test
  void what_the_log_driver_adds_can_be_left_out() {
    assertThat(line(false)).contains("PASSWORD=hunter2");
    assertThat(line(true))
        .contains("com.docker.swarm.node.id=n1", "task.id=", " hello")
        .doesNotContain("hunter2");
  }
}
