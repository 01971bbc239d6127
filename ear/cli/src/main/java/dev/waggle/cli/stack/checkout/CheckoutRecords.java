package dev.waggle.cli.stack.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Target;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.local.Git;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.meta.Sha256;
import dev.waggle.model.values.ValueRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores what a checkout has last sent to each stack, or pulled from it. The records lie in git's
 * own directory, or else in the user's: in the project they would get into commits and images.
 */
public final class CheckoutRecords {
  private final Caller caller;
  private final Path project;
  private @Nullable Path directory;

  CheckoutRecords(Caller caller, Path project) {
    this.caller = caller;
    this.project = project;
  }

  /** A damaged record counts as none, which keeps more and never less. */
  public Optional<ValueRecord> read(String id) {
    try {
      return isId(id)
          ? Optional.of(
              EngineJson.api()
                  .fromJson(Files.readAllBytes(directory().resolve(id)), ValueRecord.class))
          : Optional.empty();
    } catch (IOException | MalformedJsonException _) {
      return Optional.empty();
    }
  }

  public void write(ValueRecord record, Terminal terminal) {
    try {
      if (isId(record.id())) {
        store(record.id(), EngineJson.api().toJsonBytes(record));
      }
    } catch (IOException e) {
      terminal.printWarning(
          "cannot record what this checkout has sent (%s). Until it can, remove values with \"waggle stack env unset\""
              .formatted(e.getMessage()));
    }
  }

  /** Writes a file that only this user can read. */
  public Path store(String name, byte[] content) throws IOException {
    Path file = Files.createTempFile(Files.createDirectories(directory()), name, ".new");
    return Files.move(
        Files.write(file, content), file.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
  }

  private static boolean isId(String id) {
    return id.matches("\\w+");
  }

  private Path directory() throws IOException {
    if (directory == null) {
      Optional<Path> git = new Git(caller, project).ownDirectory();
      String identity =
          git.map(own -> own.relativize(Target.realPath(project)).toString()).orElse("");
      if (git.isEmpty()) {
        // Another directory at the same path is another checkout.
        BasicFileAttributes born = Files.readAttributes(project, BasicFileAttributes.class);
        identity = born.fileKey() + " " + born.creationTime();
      }
      String home = caller.setting("HOME").orElse(System.getProperty("user.home"));
      directory =
          git.orElseGet(
                  () -> Path.of(caller.setting("XDG_STATE_HOME").orElse(home + "/.local/state")))
              .resolve("waggle-values", Sha256.hex(identity.getBytes(UTF_8)).substring(0, 16));
    }
    return directory;
  }
}
