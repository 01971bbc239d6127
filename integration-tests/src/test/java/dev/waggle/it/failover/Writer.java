package dev.waggle.it.failover;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A program that writes rows for ever, and prints {@code ack START SOURCE ROW} for each commit. */
final class Writer implements AutoCloseable {
  /**
   * An acknowledged row. Times are in milliseconds of the clock that all test machines share.
   *
   * @param source who acknowledged it
   */
  record Ack(long start, long end, String source, String row) {}

  private final Process process;
  private final List<Ack> acks = new CopyOnWriteArrayList<>();

  Writer(List<String> line, Map<String, String> environment) {
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(environment);
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread reader = new Thread(this::read, "writer");
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] words = line.split(" ", 4);
        if (words.length == 4 && words[0].equals("ack")) {
          acks.add(
              new Ack(Long.parseLong(words[1]), System.currentTimeMillis(), words[2], words[3]));
        }
      }
    } catch (IOException _) {
      // The writer was ended.
    }
  }

  List<Ack> acks() {
    return List.copyOf(acks);
  }

  /** Whether a write that began after this time was acknowledged. */
  boolean wroteAfter(long time) {
    return acks.stream().anyMatch(ack -> ack.start() > time);
  }

  /** Returns the longest time without an acknowledgement, of those that ended after this time. */
  Duration longestGapAfter(long time) {
    long longest = 0;
    long previous = time;
    for (Ack ack : acks) {
      if (ack.end() > time) {
        longest = Math.max(longest, ack.end() - previous);
        previous = ack.end();
      }
    }
    return Duration.ofMillis(longest);
  }

  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
