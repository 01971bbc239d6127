package dev.waggle.agent.adapter.engine.docker.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The marks of the copies that moves have left on this machine. A restored backup may pin such a
 * copy again, and knows nothing of the move.
 *
 * @param dataRoot the engine's, since a manager's own directory is wiped before a restore
 */
public record OldCopies(Path dataRoot) {
  /** Returns the file that marks the data as an old copy. */
  public Optional<Path> markOf(LocalData data) {
    return Optional.of(directory().resolve(data.key())).filter(Files::exists);
  }

  /** Creates the directory, if it can, before the disk is full and data must leave it. */
  public OldCopies prepare() {
    directory().toFile().mkdir();
    return this;
  }

  /** The keys of all marked data. */
  public List<String> keys() {
    return List.of(Objects.requireNonNullElse(directory().toFile().list(), new String[0]));
  }

  public void mark(LocalData data) throws IOException {
    // An empty file needs no block. The content only lets a move of a parent path end the mark.
    Files.write(Files.createDirectories(directory()).resolve(data.key()), new byte[0]);
    try {
      WholeFile.replaceDurably(directory(), Map.of(data.key(), data.location().getBytes(UTF_8)));
    } catch (IOException e) {
      if (!DiskSpace.isFull(e)) {
        throw e;
      }
      WholeFile.syncDirectory(directory());
    }
    WholeFile.syncDirectory(dataRoot);
  }

  /** Removes the marks of the data, and of all that lies within it. */
  public void unmark(LocalData data) throws IOException {
    for (String key : keys()) {
      Path mark = directory().resolve(key);
      if (key.equals(data.key()) || LocalData.isWithin(Files.readString(mark), data.location())) {
        Files.deleteIfExists(mark);
      }
    }
  }

  /** The rest of a sentence about the marked data, with both ways out. */
  public static String explain(LocalData data) {
    return "%s: scale its services to 0, and move the node label %s to the current copy (see \"waggle volume ls\"). To use this one instead, run \"%s\""
        .formatted(
            FrozenText.OLD_COPY.text(),
            Label.PIN.key() + data.key(),
            DataCommands.reuse(data.source()));
  }

  private Path directory() {
    return dataRoot.resolve("waggle-old-copies");
  }
}
