package dev.waggle.manager.adapter.node.upgrade;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Completes an interrupted change in a directory of format 1. That format staged new files beside
 * the old ones, and committed by renaming a list of operations into place.
 */
final class OlderFileSet {
  private static final String NEXT = ".next";
  private static final String PUT = "put ";
  private static final String DELETE = "delete ";

  private final Path directory;
  private final Disk disk;

  OlderFileSet(Path directory, Disk disk) {
    this.directory = directory;
    this.disk = disk;
  }

  /** Rolls forward if the commit list exists; otherwise keeps the old files. */
  void recover() throws IOException {
    Path commit = directory.resolve(NodeDirectory.COMMIT);
    if (Files.exists(commit)) {
      finish(Files.readString(commit));
    }
  }

  private void finish(String list) throws IOException {
    for (String line : list.lines().toList()) {
      if (line.startsWith(DELETE)) {
        disk.delete(directory.resolve(line.substring(DELETE.length())));
      } else {
        put(line.substring(PUT.length()));
      }
    }
    disk.sync(directory);
    disk.delete(directory.resolve(NodeDirectory.COMMIT));
    disk.sync(directory);
  }

  /** Renames a staged file into place, unless that was done before the crash. */
  private void put(String name) throws IOException {
    if (Files.exists(next(name))) {
      disk.rename(next(name), directory.resolve(name));
    }
  }

  private Path next(String name) {
    return directory.resolve("." + name + NEXT);
  }
}
