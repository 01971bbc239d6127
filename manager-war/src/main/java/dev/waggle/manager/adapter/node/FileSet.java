package dev.waggle.manager.adapter.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files of one directory, which change atomically even if the process or the machine dies. The
 * {@link MembershipFile} holds them all, and renaming a new one into place commits a change. Each
 * file also exists on its own, as a mirror. The membership file and the mirrors are repaired from
 * each other, so one damaged file loses nothing. One thread at a time changes the set; any thread
 * may read it.
 */
final class FileSet {
  private static final Logger LOG = System.getLogger(FileSet.class.getName());
  private static final String NEXT = ".next";

  private final Path directory;
  private final Set<String> names;
  private final Disk disk;
  private volatile MembershipFile current =
      new MembershipFile(MembershipFile.FORMAT, false, Map.of());

  /** A new version that is renamed into place but not fsynced. The next start may find it. */
  private volatile Optional<MembershipFile> unsynced = Optional.empty();

  private volatile Optional<String> lossReason = Optional.empty();

  /**
   * @param names all possible file names; other files are ignored, except by {@link #clear}
   */
  FileSet(Path directory, Set<String> names, Disk disk) {
    this.directory = directory;
    this.names = Set.copyOf(names);
    this.disk = disk;
  }

  /**
   * Loads the set, and repairs damaged files.
   *
   * @param isFormat1 whether the directory still has format 1, which has no membership file
   */
  void open(boolean isFormat1) throws IOException {
    deleteLeftovers();
    Optional<String> damage = Optional.empty();
    try {
      Optional<MembershipFile> stored = MembershipFile.read(directory);
      if (stored.isPresent()) {
        current = stored.get();
        mirror(Set.of());
        return;
      }
    } catch (IOException e) {
      damage = Optional.of(DataDirectoryCheck.reason(e));
    }
    rebuildFromMirrors(isFormat1, damage);
  }

  private void rebuildFromMirrors(boolean isFormat1, Optional<String> damage) throws IOException {
    Map<String, Optional<byte[]>> contents = new TreeMap<>();
    try {
      for (Path file : mirrorFiles()) {
        contents.put(nameOf(file), Optional.of(Files.readAllBytes(file)));
      }
      requireIdentity(contents);
    } catch (IOException e) {
      lossReason = Optional.of(DataDirectoryCheck.reason(e));
      return;
    }
    if (contents.isEmpty() && !isFormat1 && damage.isEmpty()) {
      lossReason = Optional.of("all files in " + directory + " are missing");
      return;
    }
    if (!isFormat1) {
      LOG.log(
          Level.WARNING,
          damage.orElse(MembershipFile.NAME + " is missing")
              + ": recreated it from the other files in its directory");
    }
    replace(current.with(contents, false));
  }

  private void requireIdentity(Map<String, Optional<byte[]>> contents) throws IOException {
    Path file = directory.resolve(NodeDirectory.IDENTITY);
    Optional<byte[]> identity = contents.getOrDefault(NodeDirectory.IDENTITY, Optional.empty());
    if (identity.isEmpty()) {
      if (contents.containsKey(NodeDirectory.CERTIFICATE)) {
        throw new IOException(file + " is missing");
      }
      return;
    }
    try {
      EngineJson.log().fromJson(identity.get(), NodeIdentity.class);
    } catch (MalformedJsonException | IllegalArgumentException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Returns why the node's identity could not be loaded; empty if nothing is lost. */
  Optional<String> lossReason() {
    return lossReason;
  }

  /** Whether the set is empty, as opposed to lost. */
  boolean isEmpty() {
    return lossReason.isEmpty() && current.files().isEmpty();
  }

  Optional<byte[]> get(String name) {
    return current.file(name);
  }

  /** Returns a file as readers of the directory see it, even if the last fsync failed. */
  Optional<byte[]> visible(String name) {
    return unsynced.orElse(current).file(name);
  }

  /** Replaces the named files; an empty value deletes. On return all of it is on the disk. */
  void change(Map<String, Optional<byte[]>> files) throws IOException {
    change(files, current.certain());
  }

  /** Like {@link #change(Map)}, for the first change of a new membership. */
  void begin(Map<String, Optional<byte[]>> files) throws IOException {
    change(files, true);
  }

  private void change(Map<String, Optional<byte[]>> files, boolean certain) throws IOException {
    if (lossReason.isPresent()) {
      throw new IOException(lossReason.get());
    }
    replace(current.with(files, certain));
  }

  /** Deletes all files, and records that the set is empty on purpose. */
  void clear() throws IOException {
    replace(new MembershipFile(MembershipFile.FORMAT, true, Map.of()));
    lossReason = Optional.empty();
    for (Path other : entries()) {
      if (!nameOf(other).equals(MembershipFile.NAME)) {
        disk.deleteContents(other);
        disk.delete(other);
      }
    }
    disk.sync(directory);
  }

  private void replace(MembershipFile next) throws IOException {
    Path stagedFile = stagingPath(MembershipFile.NAME);
    Set<String> staged;
    try {
      disk.create(stagedFile, next.toBytes());
      staged = stageMirrors(next);
      disk.rename(stagedFile, directory.resolve(MembershipFile.NAME));
    } catch (IOException e) {
      discardStaged();
      throw e;
    }
    unsynced = Optional.of(next);
    disk.sync(directory);
    current = next;
    unsynced = Optional.empty();
    mirror(staged);
  }

  /** Stages the mirrors before the commit, so that a full disk cannot leave old and new mixed. */
  private Set<String> stageMirrors(MembershipFile next) throws IOException {
    Set<String> staged = new HashSet<>();
    for (String name : next.files().keySet()) {
      byte[] bytes = next.file(name).orElseThrow();
      if (!hasContent(directory.resolve(name), bytes)) {
        disk.create(stagingPath(name), bytes);
        staged.add(name);
      }
    }
    return staged;
  }

  private void discardStaged() {
    try {
      deleteLeftovers();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "the next start deletes the staged files", e);
    }
  }

  /** Updates the mirrors. If that fails, the next start repairs them. */
  private void mirror(Set<String> staged) {
    try {
      repairMirrors(staged);
    } catch (IOException e) {
      discardStaged();
      LOG.log(
          Level.WARNING,
          "cannot update the files that mirror "
              + MembershipFile.NAME
              + ": "
              + DataDirectoryCheck.reason(e));
    }
  }

  private void repairMirrors(Set<String> staged) throws IOException {
    boolean changed = false;
    for (Path file : mirrorFiles()) {
      if (current.file(nameOf(file)).isEmpty()) {
        disk.delete(file);
        changed = true;
      }
    }
    for (String name : current.files().keySet()) {
      byte[] bytes = current.file(name).orElseThrow();
      if (!hasContent(directory.resolve(name), bytes)) {
        if (!staged.contains(name)) {
          disk.create(stagingPath(name), bytes);
        }
        disk.rename(stagingPath(name), directory.resolve(name));
        changed = true;
      }
    }
    if (changed) {
      disk.sync(directory);
    }
  }

  private static boolean hasContent(Path file, byte[] bytes) {
    try {
      return Files.exists(file) && Arrays.equals(Files.readAllBytes(file), bytes);
    } catch (IOException _) {
      return false;
    }
  }

  private void deleteLeftovers() throws IOException {
    for (Path file : entries()) {
      if (nameOf(file).startsWith(".") && nameOf(file).endsWith(NEXT)) {
        disk.delete(file);
      }
    }
  }

  private List<Path> mirrorFiles() throws IOException {
    return entries().stream().filter(file -> names.contains(nameOf(file))).toList();
  }

  private List<Path> entries() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }

  private static String nameOf(Path file) {
    return String.valueOf(file.getFileName());
  }

  private Path stagingPath(String name) {
    return directory.resolve("." + name + NEXT);
  }
}
