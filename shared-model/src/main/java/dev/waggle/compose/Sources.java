package dev.waggle.compose;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.StackSource;
import java.util.Optional;

/** All that the loader may read. Paths are normalized, and relative to the project or absolute. */
public interface Sources {
  /** What is at a path. */
  sealed interface Entry {}

  /** A file within the size that was asked for. */
  record Content(Payload bytes) implements Entry {}

  /** Why there are no bytes. */
  enum Absent implements Entry {
    MISSING,
    NO_FILE,
    TOO_LARGE,
    UNREADABLE
  }

  Entry read(String path, int mostBytes);

  Optional<String> variable(String name);

  /** Only what was sent. */
  static Sources of(StackSource sent) {
    return new Sources() {
      @Override
      public Entry read(String path, int mostBytes) {
        Payload bytes = sent.files().get(path);
        if (bytes == null) {
          return Absent.MISSING;
        }
        return bytes.size() > mostBytes ? Absent.TOO_LARGE : new Content(bytes);
      }

      @Override
      public Optional<String> variable(String name) {
        return Optional.ofNullable(sent.variables().get(name));
      }
    };
  }
}
