package dev.waggle.cli.backup;

import dev.waggle.cli.command.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The operator's program that copies a backup to another machine, if there is one. */
record Upload(Optional<String> program) {
  void send(Path file) {
    if (program.isEmpty()) {
      return;
    }
    String result = file + " is written, but the swarm's alerts do not count it: ";
    try {
      Process upload =
          new ProcessBuilder(program.get(), file.toAbsolutePath().toString()).inheritIO().start();
      int status = upload.onExit().join().exitValue();
      if (status != 0) {
        throw new Failure(result + program.get() + " ended with status " + status);
      }
    } catch (IOException _) {
      throw new Failure(result + "cannot run " + program.get() + ": name an executable file");
    }
  }
}
