package dev.waggle.it.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Checks the {@code /proc/PID/stat} line that the process runtime saves for a task. Processes and
 * threads reuse pids, so only the start time identifies a process.
 */
final class ProcessNote {
  private static final int START = 19;

  private ProcessNote() {}

  /** Returns whether the process of this saved stat line still runs. */
  static boolean stillRuns(String noted) {
    Path stat = Path.of("/proc", noted.split(" ", 2)[0], "stat");
    try {
      String now = Files.readString(stat, StandardCharsets.ISO_8859_1);
      return fields(now)[START].equals(fields(noted)[START]) && !fields(now)[0].equals("Z");
    } catch (NoSuchFileException _) {
      return false;
    } catch (IOException e) {
      if (!Files.exists(stat)) {
        return false; // it ended while it was read
      }
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the fields after the process name, which may contain any character. */
  private static String[] fields(String line) {
    return line.substring(line.lastIndexOf(')') + 2).split(" ");
  }
}
