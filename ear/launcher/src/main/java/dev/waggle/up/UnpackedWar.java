package dev.waggle.up;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * A node's own copy of a WAR, unpacked, which the server deploys in place. It is not shared, so an
 * upgrade or a build never changes the classes of a running node.
 *
 * <p>Each start compares every file with the WAR's checksum of it, and writes only what differs. So
 * nothing needs an fsync or a marker, and timestamps are ignored: they are equal in all versions.
 */
final class UnpackedWar {
  private static final int BUFFER = 64 * 1024;

  private final Path directory;
  private final Map<Path, ZipEntry> files = new HashMap<>();
  private final Set<Path> directories = new HashSet<>();
  private final byte[] buffer = new byte[BUFFER];

  private UnpackedWar(Path directory) {
    this.directory = directory;
    directories.add(directory);
  }

  /**
   * Makes the directory an exact copy of the WAR. The caller holds the {@link RunDirectory}.
   *
   * @throws CannotStart if the WAR is damaged or the directory cannot be written
   */
  static void reconcile(Path war, Path directory) {
    try (ZipFile zip = new ZipFile(war.toFile())) {
      UnpackedWar copy = new UnpackedWar(directory.toAbsolutePath().normalize());
      for (ZipEntry entry : Collections.list(zip.entries())) {
        copy.expect(entry);
      }
      copy.deleteMismatches(copy.directory);
      copy.writeMissing(zip);
    } catch (ZipException e) {
      throw new CannotStart(
          war + " is damaged (" + e.getMessage() + "): install or build Waggle again");
    } catch (IOException e) {
      throw new CannotStart("cannot unpack " + war + " into " + directory + ": " + e);
    }
  }

  private void expect(ZipEntry entry) throws ZipException {
    Path path = directory.resolve(entry.getName()).normalize();
    if (!path.startsWith(directory)) {
      throw new ZipException("it has the entry " + entry.getName());
    }
    if (!entry.isDirectory()) {
      files.put(path, entry);
    }
    Path parent = entry.isDirectory() ? path : path.getParent();
    while (parent != null && directories.add(parent)) {
      parent = parent.getParent();
    }
  }

  /** Deletes files that differ from the WAR, and takes matching ones off the list to write. */
  private void deleteMismatches(Path path) throws IOException {
    ZipEntry entry = files.get(path);
    if (entry != null && matches(path, entry)) {
      files.remove(path);
    } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && directories.remove(path)) {
      for (Path child : children(path)) {
        deleteMismatches(child);
      }
    } else {
      RunDirectory.delete(path);
    }
  }

  private static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private boolean matches(Path file, ZipEntry entry) {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    CRC32 sum = new CRC32();
    long size = 0;
    try (InputStream in = Files.newInputStream(file)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        sum.update(buffer, 0, read);
        size += read;
      }
    } catch (IOException _) {
      return false; // rewriting the file repairs it or reports the error
    }
    return size == entry.getSize() && sum.getValue() == entry.getCrc();
  }

  private void writeMissing(ZipFile zip) throws IOException {
    for (Path missing : directories) {
      Files.createDirectories(missing);
    }
    for (Map.Entry<Path, ZipEntry> file : files.entrySet()) {
      ZipEntry entry = file.getValue();
      // ZipFile does not verify CRCs, so damage to an uncompressed WAR would go unnoticed.
      CRC32 sum = new CRC32();
      try (InputStream in = new CheckedInputStream(zip.getInputStream(entry), sum)) {
        Files.copy(in, file.getKey());
      }
      if (sum.getValue() != entry.getCrc()) {
        throw new ZipException(entry.getName() + " has a wrong checksum");
      }
    }
  }
}
