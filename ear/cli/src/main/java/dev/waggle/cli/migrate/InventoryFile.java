package dev.waggle.cli.migrate;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.PrivateFile;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;

/** A saved inventory, for importing when Docker's managers are gone or unreachable. */
record InventoryFile(long waggleImport, Instant savedAt, Inventory inventory) {
  private static final long FORMAT = 1;
  private static final long MAX_BYTES = 64L << 20;

  /** Writes the file atomically. Only its owner can read it: specs hold passwords. */
  static void save(Inventory inventory, Instant now, Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new Failure(file + " exists: choose another name, or remove it");
    }
    try {
      Path part = PrivateFile.partOf(file);
      try {
        try (FileChannel channel = PrivateFile.create(part)) {
          EngineJson.api()
              .writeJson(
                  new InventoryFile(FORMAT, now, inventory), Channels.newOutputStream(channel));
          channel.force(true);
        }
        Files.move(part, file);
        WholeFile.syncDirectory(file.resolveSibling("."));
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException _) {
      throw new Failure("cannot write " + file + ": check its directory and the free space");
    }
  }

  static InventoryFile load(Path file) {
    InventoryFile loaded;
    try (InputStream in = Files.newInputStream(file)) {
      if (Files.size(file) > MAX_BYTES) {
        throw new Failure(file + " is larger than 64 MB: it is not from waggle import --save");
      }
      loaded = EngineJson.api().fromJson(in, InventoryFile.class);
    } catch (IOException _) {
      throw new Failure("cannot read " + file + ": --from takes a saved file or unix:///PATH");
    } catch (MalformedJsonException _) {
      throw new Failure(file + " is damaged, or not from waggle import --save: save it again");
    }
    if (loaded.waggleImport() > FORMAT) {
      throw new Failure(file + " was saved by a newer Waggle: import it with that version");
    }
    if (loaded.waggleImport() < FORMAT) {
      throw new Failure(file + " is not from waggle import --save");
    }
    return loaded;
  }
}
