package dev.waggle.agent.app.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogSearch.Lines;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the logs that 0.6 has kept. The README beside the files says where they are from. */
class ReleasedLogsTest {
  private static final Path RECORDED = Path.of("src/test/resources/released/agent");
  private static final Instant WRITTEN = Instant.parse("2027-01-09T19:36:18Z");
  private static final Lines ALL = new Lines(0, Lines.NO_END, "", false, 0, 0);
  private static final LogSearch TALKER =
      new LogSearch(
          Optional.empty(), List.of("talker"), List.of(), ALL, LogSelection.ALL, List.of());

  @AutoClose private LoggingNode node;

  @BeforeEach
  void openACopy(@TempDir Path data) throws IOException {
    try (Stream<Path> all = Files.walk(RECORDED)) {
      for (Path path : all.toList()) {
        Files.copy(path, data.resolve("agent").resolve(RECORDED.relativize(path)));
      }
    }
    node = new LoggingNode(data);
    node.keeper.onMember(new NodeId("votxo1vmulyd2hmb0jvfdi24h"));
  }

  @Test
  void the_line_of_a_removed_service_is_found_until_it_expires() throws IOException {
    node.now = WRITTEN.plus(Duration.ofDays(29));
    assertThat(node.search(TALKER)).containsExactly("talker.1* order 1234 has failed");

    node.now = WRITTEN.plus(Duration.ofDays(31));
    assertThat(node.search(TALKER)).isEmpty();
    assertThat(node.files()).isEmpty();
  }
}
