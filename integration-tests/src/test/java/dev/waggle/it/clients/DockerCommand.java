package dev.waggle.it.clients;

import dev.waggle.it.compat.Client;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One of the machine's docker commands, pointed at a node. It runs beside the stack files. */
record DockerCommand(Path program, Client client) {
  static final Path FILES = Path.of("src/test/resources/clients");

  /** All on the PATH, also those that an earlier one hides. */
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

  /** The lines that it prints; fails unless it ends well. */
  List<String> run(String words) {
    return runWith("", words);
  }

  /** The same with variables, written as in a shell. */
  List<String> runWith(String variables, String words) {
    String line = "cd %s && set -x && %s '%s' %s".formatted(FILES, variables, program, words);
    return client.shell(line).required().lines().toList();
  }
}
