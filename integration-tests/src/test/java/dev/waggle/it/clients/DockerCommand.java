package dev.waggle.it.clients;

import dev.waggle.it.compat.Client;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** An installed docker CLI, pointed at a node. It runs in the directory of the stack files. */
record DockerCommand(Path program, Client client) {
  static final Path FILES = Path.of("src/test/resources/clients");

  /** Returns every docker CLI on the PATH, including shadowed ones. */
  static List<DockerCommand> installed(Path socket) throws IOException {
    Set<Path> programs = new LinkedHashSet<>();
    for (String directory : System.getenv("PATH").split(File.pathSeparator)) {
      Path program = Path.of(directory, "docker");
      if (Files.isRegularFile(program) && Files.isExecutable(program)) {
        programs.add(Path.of(directory).toRealPath().resolve("docker"));
      }
    }
    return programs.stream().map(found -> new DockerCommand(found, new Client(socket))).toList();
  }

  /** Runs the CLI, asserts success and returns its output lines. */
  List<String> run(String words) {
    return runWith("", words);
  }

  /** Like {@link #run}, with environment variables in shell syntax. */
  List<String> runWith(String variables, String words) {
    String line = "cd %s && set -x && %s '%s' %s".formatted(FILES, variables, program, words);
    return client.shell(line).required().lines().toList();
  }
}
