package dev.waggle.it.golden;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Command;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The clients of the recordings, run by {@code tools/replay.py} behind the recording proxy. */
final class Clients {
  private static final Path TOOL = Path.of("tools/replay.py").toAbsolutePath();

  private final Path docker28 = find("docker", "version 28.");
  private final Path docker20 = find("docker", "version 20.10.");
  private final String python =
      Command.of("python3", "-c", "import sys; print(sys.executable)").run().required().strip();

  /** Skips the test unless the program is on the PATH in that version: others print other texts. */
  static Path find(String program, String version) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, program))
        .filter(Files::isExecutable)
        .filter(path -> Command.of(path.toString(), "--version").run().output().contains(version))
        .findFirst()
        .orElseGet(() -> abort("needs " + program + " " + version + "x on the PATH"));
  }

  void assumeDockerPy() {
    assumeTrue(
        Command.of(python, "-c", "import docker; print(docker.__version__)")
            .run()
            .output()
            .startsWith("7."),
        "needs docker-py 7: python3 -m pip install 'docker==7.*'");
  }

  /** Starts the call in that directory, and does not wait. */
  Running start(JsonNode call, Path socket, Path directory) throws IOException {
    if (call.hasNonNull("compose_file")) {
      Files.writeString(directory.resolve("compose.yml"), call.get("compose_file").asText());
    }
    Path files = Files.createTempDirectory(directory, "call");
    Path input = Files.writeString(files.resolve("call"), call.toString());
    Path seen = Files.createFile(files.resolve("seen"));
    ProcessBuilder builder =
        new ProcessBuilder(
                python, "-B", TOOL.toString(), socket.toString(), input.toString(), seen.toString())
            .directory(directory.toFile())
            .redirectOutput(files.resolve("result").toFile())
            .redirectError(files.resolve("errors").toFile());
    builder.environment().put("DOCKER_28", docker28.toString());
    builder.environment().put("DOCKER_20", docker20.toString());
    return new Running(builder.start(), files);
  }

  /** A running call. {@code replay.py} ends it if it hangs. */
  record Running(Process process, Path files) {
    /** Returns whether the server's or client's output matches, or the call has ended. */
    boolean reached(Pattern text) throws IOException {
      return !process.isAlive()
          || text.matcher(Files.readString(files.resolve("seen"), StandardCharsets.ISO_8859_1))
              .find();
    }

    void interrupt() throws IOException {
      process.getOutputStream().close();
    }

    JsonNode result() throws IOException {
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException(Files.readString(files.resolve("errors")));
      }
      return Calls.read(files.resolve("result"));
    }
  }
}
