package dev.waggle.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.node.Threads;
import dev.waggle.node.host.Distribution;
import dev.waggle.node.host.MeshPrograms;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * The files and programs of the machine that is checked.
 *
 * @param root the directory that holds {@code proc} and {@code lib}
 * @param path the directories to search for programs
 */
record Machine(Path root, List<Path> path) {
  private static final long LIMIT_SECONDS = 20;

  /** Returns this machine, with the same program search path as the agent uses. */
  static Machine local() {
    return new Machine(Path.of("/"), MeshPrograms.searchPath().stream().map(Path::of).toList());
  }

  /** Returns the file's text, or an empty string if it cannot be read. */
  String read(String file) {
    try (var in = Files.newInputStream(root.resolve(file))) {
      // A sysctl file returns data only on the first read, so read it in one call.
      return new String(in.readNBytes(1 << 20), UTF_8).strip();
    } catch (IOException _) {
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

  /** Returns the {@code proc/PID} directory of each process. */
  Stream<String> processes() {
    return list("proc").stream().filter(name -> name.matches("\\d+")).map(pid -> "proc/" + pid);
  }

  boolean isRoot() {
    return read("proc/self/status")
        .lines()
        .anyMatch(line -> line.matches("Uid:\\s+\\d+\\s+0\\s.*"));
  }

  boolean hasDevice(String prefix) {
    return read("proc/self/net/dev").lines().anyMatch(line -> line.strip().startsWith(prefix));
  }

  /** Returns the command that installs these programs on this Linux distribution. */
  String installCommand(List<String> programs) {
    return Distribution.of(this::read).install(programs);
  }

  Optional<Path> program(String name) {
    return path.stream().map(dir -> dir.resolve(name)).filter(Files::isExecutable).findFirst();
  }

  /** Runs a program and returns its error message; empty if it succeeded. */
  Optional<String> errorOf(List<String> command, String input) {
    return run(command, input).error();
  }

  /** Runs a program and returns its standard output; empty if it failed. */
  String output(List<String> command) {
    return run(command, "").output();
  }

  private record Result(String output, Optional<String> error) {
    static Result failure(String why) {
      return new Result("", Optional.of(why.isEmpty() ? "it failed" : why));
    }
  }

  private Result run(List<String> command, String input) {
    Optional<Path> program = program(command.getFirst());
    if (program.isEmpty()) {
      return Result.failure(command.getFirst() + ": not installed");
    }
    List<String> words = new ArrayList<>(command);
    words.set(0, program.get().toString());
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().put("LC_ALL", "C");
    try {
      return awaitResult(builder.start(), input);
    } catch (TimeoutException _) {
      return Result.failure("no answer in " + LIMIT_SECONDS + " s");
    } catch (IOException | ExecutionException e) {
      return Result.failure(command.getFirst() + ": " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Result.failure(command.getFirst() + ": interrupted");
    }
  }

  private static Result awaitResult(Process process, String input)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    try {
      // Read concurrently, because a long listing would fill the pipe.
      FutureTask<byte[]> output = new FutureTask<>(process.getInputStream()::readAllBytes);
      Threads.daemon("waggle-doctor-pipe", output).start();
      writeStdin(process, input);
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new TimeoutException();
      }
      String stderr = new String(process.getErrorStream().readAllBytes(), UTF_8);
      return process.exitValue() == 0
          ? new Result(
              new String(output.get(LIMIT_SECONDS, TimeUnit.SECONDS), UTF_8), Optional.empty())
          : Result.failure(stderr.strip().lines().findFirst().orElse(""));
    } finally {
      process.destroyForcibly();
    }
  }

  private static void writeStdin(Process process, String input) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    } catch (IOException _) {
      return; // the process exited early; its exit status reports the failure
    }
  }
}
