package dev.waggle.up.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The files and programs of the machine that is checked.
 *
 * @param root where its {@code proc} and {@code lib} are
 * @param path the directories of its programs
 */
record Machine(Path root, List<Path> path) {
  private static final long LIMIT_SECONDS = 20;

  /** With the directories in which the agent searches for programs. */
  static Machine local() {
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
    return new Machine(
        Path.of("/"),
        Stream.of((path + ":/usr/sbin:/sbin").split(":"))
            .filter(directory -> directory.startsWith("/"))
            .map(Path::of)
            .toList());
  }

  /** Empty if it cannot be read. */
  String read(String file) {
    try (var in = Files.newInputStream(root.resolve(file))) {
      // In one piece: a setting of the kernel is empty for all but the first read.
      return new String(in.readNBytes(1 << 20), UTF_8).strip();
    } catch (IOException e) {
      return "";
    }
  }

  boolean has(String file) {
    return Files.exists(root.resolve(file));
  }

  /** The names in a directory; none if it cannot be listed. */
  List<String> list(String directory) {
    String[] names = root.resolve(directory).toFile().list();
    return names == null ? List.of() : List.of(names);
  }

  /** The directories of its processes. */
  Stream<String> processes() {
    return list("proc").stream().filter(name -> name.matches("\\d+")).map(pid -> "proc/" + pid);
  }

  boolean isRoot() {
    return read("proc/self/status")
        .lines()
        .anyMatch(line -> line.matches("Uid:\\s+\\d+\\s+0\\s.*"));
  }

  /** Whether a network device has a name that begins so. */
  boolean hasDevice(String prefix) {
    return read("proc/self/net/dev").lines().anyMatch(line -> line.strip().startsWith(prefix));
  }

  Optional<Path> program(String name) {
    return path.stream().map(dir -> dir.resolve(name)).filter(Files::isExecutable).findFirst();
  }

  /** Runs a program that says little. Returns its complaint; empty if it succeeded. */
  Optional<String> refusal(List<String> command, String input) {
    Optional<Path> program = program(command.get(0));
    if (program.isEmpty()) {
      return Optional.of(command.get(0) + ": not installed");
    }
    List<String> words = new ArrayList<>(command);
    words.set(0, program.get().toString());
    ProcessBuilder builder =
        new ProcessBuilder(words).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("LC_ALL", "C");
    try {
      return complaint(builder.start(), input).map(why -> why.isEmpty() ? "it failed" : why);
    } catch (IOException e) {
      return Optional.of(command.get(0) + ": " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of(command.get(0) + ": interrupted");
    }
  }

  private static Optional<String> complaint(Process process, String input)
      throws IOException, InterruptedException {
    try {
      feed(process, input);
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        return Optional.of("no answer in " + LIMIT_SECONDS + " s");
      }
      String said = new String(process.getErrorStream().readAllBytes(), UTF_8);
      return process.exitValue() == 0
          ? Optional.empty()
          : Optional.of(said.strip().lines().findFirst().orElse(""));
    } finally {
      process.destroyForcibly();
    }
  }

  private static void feed(Process process, String input) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    } catch (IOException e) {
      return; // it has ended early, and its status says why
    }
  }
}
