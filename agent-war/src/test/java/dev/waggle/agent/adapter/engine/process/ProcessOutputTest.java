package dev.waggle.agent.adapter.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.ReadLines;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.model.id.TaskId;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers output cases that the engine contract test cannot trigger reliably. */
class ProcessOutputTest {
  @Test
  void a_process_is_followed_across_files_and_its_lines_keep_their_times(@TempDir Path tasks)
      throws IOException {
    TaskDirectory task = TaskDirectory.of(tasks, new TaskId("t".repeat(25)));
    Files.createDirectory(task.path());
    Path out = task.outputFile(false);
    LogSelection follow = new LogSelection(true, true, true, 0, LogSelection.ALL);
    ReadLines read = new ReadLines();
    try (TaskOutput output = new ProcessOutput(task, follow, () -> false)) {
      write(out, "one\n", 10);
      write(task.outputFile(true), "\0\377\n", 20);
      write(out, "two\n", 30);
      read.until(output, TaskOutput.ReadResult.IDLE);
      write(out, "thr", 40);
      Files.move(out, OutputFile.rotated(out));
      write(out, "ee\n", 50);
      read.until(output, TaskOutput.ReadResult.IDLE);
    }
    assertThat(read.lines).containsExactly("one", "!\0\377", "two", "three");
    LogSelection later = follow.withoutFollow().allSince(TimeUnit.SECONDS.toNanos(25));
    assertThat(ReadLines.of(new ProcessOutput(task, later, () -> false)).times)
        .isEqualTo(read.times.subList(2, 4));
  }

  @Test
  void a_tail_is_counted_again_if_a_file_was_set_aside_meanwhile(@TempDir Path tasks)
      throws IOException {
    TaskDirectory task = TaskDirectory.of(tasks, new TaskId("t".repeat(25)));
    Files.createDirectory(task.path());
    Path out = task.outputFile(false);
    write(OutputFile.rotated(out), "a\nb\n", 10);
    write(out, "c\n", 20);
    TaskOutput output =
        new ProcessOutput(task, new LogSelection(true, true, false, 0, 1), () -> false);
    output.read((_, _, _, _) -> {});
    Files.move(out, OutputFile.rotated(out), StandardCopyOption.ATOMIC_MOVE);
    write(out, "d\n", 30);

    assertThat(ReadLines.of(output).lines).containsExactly("d");
  }

  @Test
  void each_line_of_a_long_slow_log_has_its_own_time(@TempDir Path tasks) throws IOException {
    TaskDirectory task = TaskDirectory.of(tasks, new TaskId("t".repeat(25)));
    Files.createDirectory(task.path());
    Path out = task.outputFile(false);
    int lines = 2_000;
    for (int second = 1; second <= lines; second++) {
      write(out, "line\n", second);
      if (second == lines / 2) {
        Files.move(out, OutputFile.rotated(out));
      }
    }

    LogSelection all = new LogSelection(true, true, false, 0, LogSelection.ALL);
    assertThat(ReadLines.of(new ProcessOutput(task, all, () -> false)).times)
        .map(nanos -> Math.round(nanos / 1e9)) // a byte counts as a nanosecond
        .isEqualTo(LongStream.rangeClosed(1, lines).boxed().toList());
  }

  private static void write(Path log, String text, long second) throws IOException {
    Files.writeString(
        log,
        text,
        StandardCharsets.ISO_8859_1,
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    Files.setLastModifiedTime(log, FileTime.from(second, TimeUnit.SECONDS));
    OutputTimes.addMark(log);
  }
}
