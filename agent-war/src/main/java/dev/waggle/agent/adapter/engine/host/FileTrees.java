package dev.waggle.agent.adapter.engine.host;

import dev.waggle.model.stack.DirectoryArchive;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Writes and deletes directory trees. Follows no link. */
public final class FileTrees {
  private FileTrees() {}

  /** Creates the directory, readable by all users. Returns all paths but those of links. */
  public static List<Path> write(Path root, DirectoryArchive archive) throws IOException {
    List<Path> written = new ArrayList<>(List.of(withMode(Files.createDirectory(root), 0755)));
    for (var named : archive.entries().entrySet()) {
      Path path = root.resolve(pathOf(named.getKey()));
      DirectoryArchive.Entry entry = named.getValue();
      switch (entry.kind()) {
        case DIRECTORY -> written.add(withMode(Files.createDirectory(path), 0755));
        case FILE ->
            written.add(withMode(Files.write(Files.createFile(path), entry.bytes().bytes()), 0644));
        case EXECUTABLE ->
            written.add(withMode(Files.write(Files.createFile(path), entry.bytes().bytes()), 0755));
        case LINK -> Files.createSymbolicLink(path, pathOf(entry.text()));
      }
    }
    return written;
  }

  /** Deletes a file or a tree, if it exists. */
  public static void delete(Path path) throws IOException {
    clear(path);
    Files.deleteIfExists(path);
  }

  /** Deletes all that is in the path, if it is a directory. */
  public static void clear(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
        for (Path child : children) {
          delete(child);
        }
      }
    }
  }

  private static Path withMode(Path path, int mode) throws IOException {
    return Files.setAttribute(path, "unix:mode", mode);
  }

  /** Goes through a URI, because {@code Path.of(text)} takes only ASCII in the locale POSIX. */
  private static Path pathOf(String text) {
    String escaped =
        HexFormat.of().withPrefix("%").formatHex(text.getBytes(StandardCharsets.UTF_8));
    Path absolute =
        Path.of(URI.create("file://" + ("/" + escaped.replace("%2f", "/")).replaceAll("/+", "/")));
    return text.startsWith("/") ? absolute : absolute.subpath(0, absolute.getNameCount());
  }
}
