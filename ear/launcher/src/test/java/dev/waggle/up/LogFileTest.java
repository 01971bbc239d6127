package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
  private static final Formatter LINES =
      new Formatter() {
        @Override
        public String format(LogRecord record) {
          return record.getMessage() + "\n";
        }
      };

  @TempDir private Path data;
  private final List<String> said = new CopyOnWriteArrayList<>();
  private Path directory;
  private LogFile log;

  @BeforeEach
  void name() {
    directory = data.resolve("log");
  }

  @AfterEach
  void close() {
    log.close();
  }

  private void write(String... lines) {
    for (String line : lines) {
      log.publish(new LogRecord(Level.INFO, line));
    }
  }

  @Test
  void it_continues_the_last_run_and_keeps_three_files_also_for_an_interrupted_thread()
      throws IOException {
    Files.writeString(Files.createDirectory(directory).resolve("server.0.log"), "a\n");
    log = new LogFile(directory, 4, LINES, said::add);
    Thread.currentThread().interrupt();
    write("b", "c", "d", "e", "f", "g");
    assertThat(Thread.interrupted()).isTrue();

    assertThat(directory.resolve("server.0.log")).hasContent("g");
    assertThat(directory.resolve("server.1.log")).hasContent("e\nf");
    assertThat(directory.resolve("server.2.log")).hasContent("c\nd");
    assertThat(directory.toFile().list()).hasSize(3);
    assertThat(said).isEmpty();
  }

  @Test
  void records_wait_for_the_disk_and_those_beyond_the_limit_are_counted() throws IOException {
    log = new LogFile(directory, Long.MAX_VALUE, LINES, said::add);
    write("one", "two", "x".repeat(LogFile.BUFFER_BYTES), "four");
    assertThat(said).singleElement().asString().startsWith("cannot write " + directory);

    Files.createDirectory(directory);
    await().until(() -> said.size() == 2);
    write("five");

    assertThat(Files.readAllLines(directory.resolve("server.0.log")))
        .containsExactly(
            "one", "two", "2 records are missing here: the log could not be written", "five");
  }
}
