package dev.waggle.cli.image;

import dev.waggle.cli.command.Failure;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Recipe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds a build's files on this machine. A recipe's are written to a temporary directory. */
final class BuildFiles implements AutoCloseable {
  /** Modes and times go into the image, so they are the same everywhere. */
  private static final FileTime TIME = FileTime.from(Instant.parse("2000-01-01T00:00:00Z"));

  private static final String MODE = "rw-r--r--";

  private final Path project;
  private final List<Recipe> recipes;
  private final Map<Recipe, Path> written = new HashMap<>();

  BuildFiles(Path project, List<Recipe> recipes) {
    this.project = project;
    this.recipes = recipes;
  }

  Path resolve(String path) {
    return recipes.stream()
        .filter(recipe -> path.equals("./" + Recipe.PREFIX + recipe.name()))
        .findFirst()
        .map(recipe -> written.computeIfAbsent(recipe, BuildFiles::write))
        .orElseGet(() -> project.resolve(path).normalize());
  }

  /** The name must be new: under a known one BuildKit reuses files of the same size and time. */
  private static Path write(Recipe recipe) {
    try {
      Path directory = Files.createTempDirectory("waggle-" + recipe.name() + "-");
      for (Map.Entry<String, Payload> entry : recipe.files().entrySet()) {
        Path file = Files.write(directory.resolve(entry.getKey()), entry.getValue().bytes());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(MODE));
        Files.setLastModifiedTime(file, TIME);
      }
      return directory;
    } catch (IOException e) {
      throw Failure.of("cannot write the recipe " + recipe.name() + " to a temporary directory", e);
    }
  }

  @Override
  public void close() {
    written.forEach((recipe, directory) -> {
      try {
        for (String file : recipe.files().keySet()) {
          Files.delete(directory.resolve(file));
        }
        Files.delete(directory);
      } catch (IOException _) {
        // It is small, and holds nothing private.
      }
    });
  }
}
