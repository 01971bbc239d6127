package dev.waggle.manager.app.console;

import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small file that lets an open page find the console unchanged after a restart. Losing it costs a
 * reload, so it is not fsynced, and its readers accept any content. Guarded by the lock of {@link
 * ConsolePort}.
 */
final class ConsoleCacheFile {
  private static final Logger LOG = System.getLogger(ConsoleCacheFile.class.getName());

  private final Path file;
  private Optional<String> unsaved = Optional.empty();

  ConsoleCacheFile(Path file) {
    this.file = file;
  }

  Optional<String> read() {
    try {
      return unsaved.isPresent() ? unsaved : Optional.of(Files.readString(file));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** On failure, the file keeps its former content until {@link #retry} succeeds. */
  void write(String text) {
    if (!read().equals(Optional.of(text))) {
      save(text);
    }
  }

  void retry() {
    unsaved.ifPresent(this::save);
  }

  private void save(String text) {
    try {
      WholeFile.replace(file, text.getBytes(StandardCharsets.UTF_8), WholeFile.PUBLIC);
      unsaved = Optional.empty();
    } catch (IOException e) {
      if (unsaved.isEmpty()) {
        LOG.log(Level.WARNING, "cannot write " + file + "; will retry: " + e.getMessage());
      }
      unsaved = Optional.of(text);
    }
  }
}
