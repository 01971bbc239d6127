package dev.waggle.agent.adapter.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/** Collects the complete lines of a task's output. Lines from stderr start with "!". */
public final class ReadLines implements TaskOutput.Sink {
  public final List<String> lines = new ArrayList<>();
  public final List<Long> times = new ArrayList<>();
  private final StringBuilder out = new StringBuilder();
  private final StringBuilder err = new StringBuilder();

  /** Reads the output to its end and closes it. */
  public static ReadLines of(TaskOutput output) throws IOException {
    try (output) {
      return new ReadLines().until(output, TaskOutput.ReadResult.ENDED);
    }
  }

  public ReadLines until(TaskOutput output, TaskOutput.ReadResult awaited) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(1))
        .atMost(EngineContractTest.BUDGET)
        .until(() -> output.read(this) == awaited);
    return this;
  }

  @Override
  public void write(boolean stderr, long nanos, String details, ByteBuffer text) {
    StringBuilder line = (stderr ? err : out).append(StandardCharsets.ISO_8859_1.decode(text));
    if (line.indexOf("\n") >= 0) {
      lines.add((stderr ? "!" : "") + line.toString().stripTrailing());
      times.add(nanos);
      line.setLength(0);
    }
  }
}
