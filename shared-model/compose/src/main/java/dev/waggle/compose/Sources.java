package dev.waggle.compose;

import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.meta.Release;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.FileRole;
import java.util.List;
import java.util.Optional;

/** The loader's files and variables. Paths are normalized, and project-relative or absolute. */
public interface Sources {
  sealed interface Entry {
    static Entry of(Optional<Payload> file, int maxBytes) {
      return file.<Entry>map(
              bytes -> bytes.size() > maxBytes ? Absent.TOO_LARGE : new Content(bytes))
          .orElse(Absent.MISSING);
    }
  }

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

  /** Reads an env file or a secret's file, which is a value of the stack. */
  default Entry readValue(String path, int maxBytes, FileRole role) {
    return read(path, maxBytes);
  }

  /** Returns the recipe for one of {@link BundledRecipes#NAMES}. */
  default Recipe recipe(String name) {
    return BundledRecipes.read(name, Release.CURRENT.text());
  }

  /** The name that {@code --env} gave, or nothing. */
  default String environment() {
    return "";
  }

  /** Whether the variable must be set wherever it has no default. */
  default boolean isRequired(String variable) {
    return false;
  }

  /** Whether a file that is refused counts as missing. */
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
    return new Sources() {
      @Override
      public BuiltImages images() {
        return BuiltImages.onManager(Optional.empty(), List.of());
      }

      @Override
      public Entry read(String path, int maxBytes) {
        return Entry.of(Optional.ofNullable(request.files().get(path)), maxBytes);
      }

      @Override
      public Optional<String> variable(String name) {
        return Optional.ofNullable(request.variables().get(name));
      }
    };
  }
}
