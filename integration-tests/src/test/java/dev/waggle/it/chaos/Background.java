package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A program that runs in the background until its stdin closes or its machine stops. */
final class Background implements AutoCloseable {
  private final Path output;
  private final Process process;

  Background(Hosts hosts, int host, String line) {
    try {
      output = Files.createTempFile(hosts.directory(host), "background", ".out");
      ProcessBuilder builder = new ProcessBuilder(hosts.on(host, List.of("sh", "-c", line)));
      builder.environment().putAll(hosts.environment());
      process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the complete lines printed so far. */
  String printed() {
    try {
      String text = Files.readString(output);
      return text.substring(0, text.lastIndexOf('\n') + 1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitPrinted(String text) {
    eventually(text).untilAsserted(() -> assertThat(printed()).contains(text));
  }

  void awaitMoreLines(int count) {
    long enough = printed().lines().count() + count;
    eventually(count + " more lines").until(() -> printed().lines().count() >= enough);
  }

  /** Ends the program and returns its output. */
  String end() {
    close();
    return printed();
  }

  @Override
  public void close() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    eventually("the end of a program").until(() -> !process.isAlive());
  }
}
