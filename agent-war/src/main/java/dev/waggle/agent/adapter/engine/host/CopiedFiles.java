package dev.waggle.agent.adapter.engine.host;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.DirectoryArchive.Entry;
import dev.waggle.model.stack.DirectoryArchive.Kind;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Copies a project's files into a bind's source. It replaces and deletes only what is still as it
 * was copied, which a list of hashes beside the source tells. Tasks write there meanwhile, so it
 * works through open directories and follows no link.
 */
public final class CopiedFiles {
  private static final System.Logger LOG = System.getLogger(CopiedFiles.class.getName());
  private static final Path NEW = Path.of(".waggle-new");

  private final Path root;
  private final SecureDirectoryStream<Path> top;

  private CopiedFiles(Path root, SecureDirectoryStream<Path> top) {
    this.root = root;
    this.top = top;
  }

  /** May be repeated, also after a crash. One at a time, because sources overlap. */
  public static synchronized void update(
      HostPaths host, String source, boolean isFile, DirectoryArchive archive) throws IOException {
    Path path = FileTrees.pathOf(source);
    Path parent = host.createDirectories(Objects.requireNonNullElse(path.getParent(), path));
    Path root = isFile ? parent : host.createDirectories(path);
    Path list = FileTrees.pathOf("." + source.substring(source.lastIndexOf('/') + 1) + ".waggle");
    Set<String> wanted = new TreeSet<>();
    archive.entries().forEach((name, entry) -> wanted.add(line(name, entry)));
    try (var outer = (SecureDirectoryStream<Path>) Files.newDirectoryStream(parent);
        var inner = (SecureDirectoryStream<Path>) Files.newDirectoryStream(root)) {
      Set<String> copied = new TreeSet<>(wanted);
      read(outer, parent.resolve(list))
          .ifPresent(old -> copied.addAll(List.of(old.text().split("\0", -1))));
      var beside = new CopiedFiles(parent, outer);
      beside.write(outer, list, listOf(copied));
      var files = new CopiedFiles(root, inner);
      // Children go before their parents.
      for (String name :
          copied.stream()
              .map(line -> line.substring(line.indexOf(' ') + 1))
              .sorted(Comparator.reverseOrder())
              .toList()) {
        if (!archive.entries().containsKey(name)) {
          files.put(inner, name, 0, Optional.empty(), copied);
        }
      }
      for (var entry : archive.entries().entrySet()) {
        files.put(inner, entry.getKey(), 0, Optional.of(entry.getValue()), copied);
      }
      beside.write(outer, list, listOf(wanted));
    }
  }

  /** Descends along the name from the index {@code start}, and writes or deletes its last part. */
  private void put(
      SecureDirectoryStream<Path> directory,
      String name,
      int start,
      Optional<Entry> wanted,
      Set<String> copied)
      throws IOException {
    int slash = name.indexOf('/', start);
    int end = slash < 0 ? name.length() : slash;
    if (name.substring(start, end).matches("\\.{0,2}")) {
      return;
    }
    Path path = root.resolve(FileTrees.pathOf(name.substring(0, end)));
    Path file = path.getFileName();
    Optional<Entry> found = read(directory, path);
    boolean isDirectory = found.equals(Optional.of(Entry.empty(Kind.DIRECTORY)));
    if (slash >= 0) {
      if (isDirectory) {
        try (var below = directory.newDirectoryStream(file, LinkOption.NOFOLLOW_LINKS)) {
          put(below, name, slash + 1, wanted, copied);
        }
      }
    } else if (!isDirectory && found.isPresent() && !copied.contains(line(name, found.get()))) {
      LOG.log(
          Level.WARNING,
          "{0} was changed on this node, so it stays: delete it to get the deployed file",
          path.normalize());
    } else if (!found.equals(wanted)) {
      try {
        if (isDirectory) {
          directory.deleteDirectory(file);
        } else if (found.isPresent()
            && wanted.filter(entry -> entry.kind() != Kind.DIRECTORY).isEmpty()) {
          directory.deleteFile(file);
        }
      } catch (DirectoryNotEmptyException holdsData) {
        return;
      }
      if (wanted.isPresent()) {
        write(directory, file, wanted.get());
      }
    }
  }

  private static Optional<Entry> read(SecureDirectoryStream<Path> directory, Path path)
      throws IOException {
    try {
      var file =
          directory
              .getFileAttributeView(
                  path.getFileName(), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
              .readAttributes();
      if (file.isDirectory()) {
        return Optional.of(Entry.empty(Kind.DIRECTORY));
      }
      if (!file.isRegularFile()) {
        return Optional.of(
            entry(
                Kind.LINK,
                file.isOther()
                    ? "socket, pipe or device"
                    : Files.readSymbolicLink(path).toString()));
      }
      try (var in =
          Channels.newInputStream(
              directory.newByteChannel(path.getFileName(), Set.of(LinkOption.NOFOLLOW_LINKS)))) {
        return Optional.of(
            new Entry(
                file.permissions().contains(PosixFilePermission.OWNER_EXECUTE)
                    ? Kind.EXECUTABLE
                    : Kind.FILE,
                Payload.owning(in.readNBytes(DirectoryArchive.MAX_BYTES + 1))));
      }
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Renames into place: half a file would count as changed by a task. */
  private void write(SecureDirectoryStream<Path> directory, Path file, Entry entry)
      throws IOException {
    Path next = root.resolve(NEW);
    Files.deleteIfExists(next);
    switch (entry.kind()) {
      case DIRECTORY -> Files.createDirectory(next);
      case LINK -> Files.createSymbolicLink(next, FileTrees.pathOf(entry.text()));
      case FILE, EXECUTABLE ->
          Files.write(
              next, entry.bytes().bytes(), StandardOpenOption.CREATE_NEW, StandardOpenOption.DSYNC);
    }
    if (entry.kind() != Kind.LINK) {
      Files.setAttribute(
          next, "unix:mode", entry.kind() == Kind.FILE ? 0644 : 0755, LinkOption.NOFOLLOW_LINKS);
    }
    top.move(NEW, directory, file);
  }

  private static String line(String name, Entry entry) {
    return UUID.nameUUIDFromBytes(entry.bytes().bytes()) + " " + name;
  }

  private static Entry listOf(Set<String> lines) {
    return entry(Kind.FILE, String.join("\0", lines));
  }

  private static Entry entry(Kind kind, String text) {
    return new Entry(kind, Payload.owning(text.getBytes(StandardCharsets.UTF_8)));
  }
}
