package dev.waggle.agent.adapter.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.dispatch.logs.LogWish;
import dev.waggle.model.id.TaskId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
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

/** What the engines' contract cannot bring about at will. */
class TaskOutputTest {
  private static final String OK = "HTTP/1.0 200 OK\r\n\r\n";
  private static final String TIME = "1970-01-01T00:00:01.000000002Z";

  @Test
  void a_process_is_followed_across_files_and_its_lines_keep_their_times(@TempDir Path tasks)
      throws IOException {
    TaskDirectory task = TaskDirectory.of(tasks, new TaskId("t".repeat(25)));
    Files.createDirectory(task.path());
    Path out = task.outputFile(false);
    LogWish follow = new LogWish(true, true, true, 0, LogWish.ALL);
    ReadLines read = new ReadLines();
    try (TaskOutput output = new ProcessOutput(task, follow, () -> false)) {
      write(out, "one\n", 10);
      write(task.outputFile(true), "\0\377\n", 20);
      write(out, "two\n", 30);
      read.until(output, TaskOutput.Flow.IDLE);
      write(out, "thr", 40);
      Files.move(out, OutputFile.older(out));
      write(out, "ee\n", 50);
      read.until(output, TaskOutput.Flow.IDLE);
    }
    assertThat(read.lines).containsExactly("one", "!\0\377", "two", "three");
    LogWish later = follow.withoutFollow().allSince(TimeUnit.SECONDS.toNanos(25));
    assertThat(ReadLines.of(new ProcessOutput(task, later, () -> false)).times)
        .isEqualTo(read.times.subList(2, 4));
  }

  @Test
  void a_tail_is_counted_again_if_a_file_was_set_aside_meanwhile(@TempDir Path tasks)
      throws IOException {
    TaskDirectory task = TaskDirectory.of(tasks, new TaskId("t".repeat(25)));
    Files.createDirectory(task.path());
    Path out = task.outputFile(false);
    write(OutputFile.older(out), "a\nb\n", 10);
    write(out, "c\n", 20);
    TaskOutput output = new ProcessOutput(task, new LogWish(true, true, false, 0, 1), () -> false);
    output.read((error, nanos, details, text) -> {});
    Files.move(out, OutputFile.older(out), StandardCopyOption.ATOMIC_MOVE);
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
        Files.move(out, OutputFile.older(out));
      }
    }

    LogWish all = new LogWish(true, true, false, 0, LogWish.ALL);
    assertThat(ReadLines.of(new ProcessOutput(task, all, () -> false)).times)
        .map(nanos -> Math.round(nanos / 1e9)) // a byte counts as a nanosecond
        .isEqualTo(LongStream.rangeClosed(1, lines).boxed().toList());
  }

  @Test
  void the_parts_of_a_terminals_long_line_lose_their_prefixes() throws IOException {
    String part = "x".repeat(16_384);
    ReadLines read =
        answered(OK + (TIME + " a=b " + part).repeat(3) + "\r\n" + TIME + "  next\r\n", true);
    assertThat(read.lines).containsExactly(part.repeat(3), "next");
    assertThat(read.times).containsOnly(1_000_000_002L);
  }

  @Test
  void podman_sends_no_details_so_the_first_word_is_part_of_the_line() throws IOException {
    String head = "HTTP/1.0 200 OK\r\nApi-Version: 1.41\r\nLibpod-Api-Version: 4.3.1\r\n\r\n";
    String time = "1970-01-01T01:00:01+01:00";
    ReadLines read = answered(head + time + " two words\n" + time + " one\n", true);
    assertThat(read.lines).containsExactly("two words", "one");
    assertThat(read.times).containsOnly(1_000_000_000L);
  }

  @Test
  void what_the_engine_refuses_or_breaks_off_is_told() throws IOException {
    assertThatThrownBy(
            () -> answered("HTTP/1.0 501 No\r\n\r\n{\"message\":\"no reading\"}\n", false))
        .hasMessage("no reading");
    assertThatThrownBy(() -> answered(OK + "\3\0\0\0\0\0\0\3bad", false)).hasMessage("bad");
    assertThatThrownBy(() -> answered(OK + "\1\0\0\0\0\0\0\7cut", false))
        .hasMessage("the engine broke off");
    assertThat(answered("HTTP/1.0 404 Gone\r\n\r\n{}", false).lines).isEmpty();
  }

  private static ReadLines answered(String answer, boolean terminal) throws IOException {
    InputStream in = new ByteArrayInputStream(answer.getBytes(StandardCharsets.ISO_8859_1));
    return ReadLines.of(new ContainerOutput(Channels.newChannel(in), terminal));
  }

  private static void write(Path log, String text, long second) throws IOException {
    Files.writeString(
        log,
        text,
        StandardCharsets.ISO_8859_1,
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    Files.setLastModifiedTime(log, FileTime.from(second, TimeUnit.SECONDS));
    OutputTimes.note(log);
  }
}
