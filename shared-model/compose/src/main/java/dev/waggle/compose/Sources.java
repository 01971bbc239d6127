package dev.waggle.compose;

import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The loader's files and variables. Paths are normalized, and project-relative or absolute. */
public interface Sources {
  sealed interface Entry {}

  /** A file within the size that was asked for. */
  record Content(Payload bytes) implements Entry {}

  /** Why a file could not be read. */
  enum Absent implements Entry {
    MISSING,
    NO_FILE,
    TOO_LARGE,
    UNREADABLE
  }

  Entry read(String path, int maxBytes);

  Optional<String> variable(String name);

  /** Returns an input recovered from a stored secret. Use it only as the data of a secret. */
  default Optional<Payload> secret(Input input) {
    return Optional.empty();
  }

  /**
   * Whether a variable without a value or default, and a file that is refused, count as missing.
   */
  default boolean needsAllInputs() {
    return false;
  }

  /** Whether the path is known to lead out of the project, such as by a symlink. */
  default boolean isOutside(String path) {
    return false;
  }

  /** By default the client builds the services that name no image. */
  default BuiltImages images() {
    return BuiltImages.onClient(_ -> false);
  }

  /** Returns sources that hold only the files and variables of a request. */
  static Sources of(StackSource request) {
    return of(request, Map.of(), BuiltImages.onManager(Optional.empty(), List.of()));
  }

  static Sources of(StackSource request, Map<Input, Payload> secrets, BuiltImages images) {
    return new Sources() {
      @Override
      public BuiltImages images() {
        return images;
      }

      @Override
      public Optional<Payload> secret(Input input) {
        return Optional.ofNullable(secrets.get(input));
      }

      @Override
      public Entry read(String path, int maxBytes) {
        Payload bytes = request.files().get(path);
        if (bytes == null) {
          return Absent.MISSING;
        }
        return bytes.size() > maxBytes ? Absent.TOO_LARGE : new Content(bytes);
      }

      @Override
      public Optional<String> variable(String name) {
        return Optional.ofNullable(request.variables().get(name));
      }
    };
  }
}
