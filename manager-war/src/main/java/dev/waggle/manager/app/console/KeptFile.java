package dev.waggle.manager.app.console;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small file that lets an open page find the console unchanged after a restart. Losing it costs a
 * reload, so it is not fsynced, and its readers accept any content.
 */
final class KeptFile {
  private static final Logger LOG = System.getLogger(KeptFile.class.getName());

  private KeptFile() {}

  static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file));
    } catch (IOException missingOrDamaged) {
      return Optional.empty();
    }
  }

  static void write(Path file, String text) {
    if (read(file).equals(Optional.of(text))) {
      return;
    }
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "cannot write "
              + file
              + ", so an open console may need a new link after a restart: "
              + e.getMessage());
    }
  }
}
