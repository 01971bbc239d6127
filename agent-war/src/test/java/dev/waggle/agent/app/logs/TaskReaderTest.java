package dev.waggle.agent.app.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskOutput.ReadResult;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogSelection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskReaderTest {
  @TempDir private Path scratch;
  private Optional<TaskOutput> output = Optional.empty();
  private Duration now = Duration.ZERO;

  @Test
  void the_silence_of_an_engine_counts_from_the_request_and_not_from_a_clients_pause() {
    output = Optional.of(_ -> ReadResult.IDLE);
    TaskReader reader = reader(false);
    now = Duration.ofMinutes(3);
    assertThat(reader.step()).isEqualTo(ReadResult.DATA);
    assertThat(reader.step()).isEqualTo(ReadResult.IDLE);
    now = Duration.ofMinutes(6);
    assertThat(reader.step()).isEqualTo(ReadResult.ENDED);
  }

  @Test
  void a_container_that_never_started_is_soon_found_gone_also_after_hours() {
    TaskReader reader = reader(true);
    now = Duration.ofHours(10);
    assertThat(reader.step()).isEqualTo(ReadResult.IDLE);
    output = Optional.of(TaskOutput.none());
    now = now.plusSeconds(10);
    assertThat(reader.step()).isEqualTo(ReadResult.DATA);
    assertThat(reader.step()).isEqualTo(ReadResult.ENDED);
  }

  private TaskReader reader(boolean follow) {
    return new TaskReader(
        new TaskRef(new NodeId("n".repeat(25)), new TaskId("t".repeat(25))),
        new LogSelection(true, true, follow, 0, LogSelection.ALL),
        (_, _) -> output,
        scratch,
        PendingLine::close,
        () -> now.toNanos());
  }
}
