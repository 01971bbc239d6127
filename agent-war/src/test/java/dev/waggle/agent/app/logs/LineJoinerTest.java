package dev.waggle.agent.app.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineJoinerTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 16_384, 16_385, 100_000, LogFrame.LINE_BYTES + 5})
  void a_line_is_whole_up_to_the_limit_and_no_byte_is_lost_beyond(int length, @TempDir Path scratch)
      throws IOException {
    byte[] line = new byte[length];
    for (int i = 0; i < length; i++) {
      line[i] = (byte) (i == length - 1 ? '\n' : 11 + i % 251);
    }
    ByteBuffer got = ByteBuffer.allocate(length);
    List<Integer> announced = new ArrayList<>();
    Consumer<LogFrame> manager =
        sent -> {
          LogFrame logFrame = LogFrame.decode(ByteBuffer.wrap(sent.encoded())).orElseThrow();
          if (logFrame.kind() == LogFrame.Kind.STDOUT) {
            announced.add(logFrame.text().remaining() + logFrame.rest());
          }
          got.put(logFrame.text());
        };
    try (LineJoiner joiner =
        new LineJoiner(
            new TaskId("t".repeat(25)),
            LogFrame.Kind.STDOUT,
            scratch,
            whole -> whole.sendTo(manager))) {
      for (int at = 0; at < length; at += 4_096) {
        joiner.add(1, "", ByteBuffer.wrap(line, at, Math.min(4_096, length - at)));
      }
      assertThat(scratch).isEmptyDirectory();
    }
    assertThat(got.flip().mismatch(ByteBuffer.wrap(line))).isNegative();
    assertThat(announced)
        .isEqualTo(
            length > LogFrame.LINE_BYTES ? List.of(LogFrame.LINE_BYTES, 5) : List.of(length));
  }
}
