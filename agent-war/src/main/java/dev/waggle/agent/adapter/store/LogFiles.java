package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.logs.LogNotes;
import dev.waggle.agent.core.logs.LogPiece;
import dev.waggle.json.ChecksummedJson;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.WholeFile;
import dev.waggle.protocol.logs.LogOrigin;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code <data>/agent/logs/NODE/STACK/SERVICE/}: the kept logs. A file's name has all that is known
 * of it, so there is no index that a power cut could damage.
 */
public final class LogFiles {
  private static final Logger LOG = System.getLogger(LogFiles.class.getName());
  private static final String NO_STACK = "_";
  private static final String NOTES = "notes.json";
  private static final Pattern PIECE =
      Pattern.compile(
          "(_|%1$s)/(%1$s)/(\\d{1,19})_(\\d{1,19})_(\\d{1,18})_(task|job)_(%2$s)_([0-9a-z]{25})\\.gz"
              .formatted(LogOrigin.NAME, LogOrigin.REPLICA));

  private final Path data;
  private final Path directory;

  record KeptNotes(int format, LogNotes notes) {}

  public LogFiles(Path data, NodeId node) {
    this.data = data;
    directory = root(data).resolve(node.value());
  }

  private static Path root(Path data) {
    return data.resolve(AgentDirectory.NAME).resolve("logs");
  }

  /** The directories of all nodes that have kept logs here. */
  public static List<Path> nodesIn(Path data) {
    return Stream.ofNullable(root(data).toFile().listFiles())
        .flatMap(Stream::of)
        .map(File::toPath)
        .toList();
  }

  public static void deleteTree(Path top) {
    try {
      for (Path path : deepestFirst(top)) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot delete the kept logs in {0}: {1}", top, e.toString());
    }
  }

  /** Lists the pieces. Deletes unfinished ones, and the logs of this machine's earlier nodes. */
  public List<LogPiece> load() throws IOException {
    nodesIn(data).stream().filter(other -> !other.equals(directory)).forEach(LogFiles::deleteTree);
    List<LogPiece> pieces = new ArrayList<>();
    for (Path path : deepestFirst(directory)) {
      Matcher name = PIECE.matcher(directory.relativize(path).toString());
      if (name.matches()) {
        LogOrigin origin =
            new LogOrigin(
                name.group(1).equals(NO_STACK) ? "" : name.group(1).intern(),
                name.group(2).intern(),
                name.group(7),
                name.group(6).equals("job"),
                new TaskId(name.group(8)),
                Long.parseLong(name.group(5)));
        long first = Long.parseUnsignedLong(name.group(3));
        pieces.add(
            new LogPiece(origin, first, Long.parseUnsignedLong(name.group(4)), Files.size(path)));
      } else if (PieceWriter.isTemp(path)) {
        deleteTree(path);
      }
    }
    return pieces;
  }

  public LogNotes notes() {
    return LocalTaskStore.read(directory.resolve(NOTES), KeptNotes.class)
        .map(KeptNotes::notes)
        .orElse(LogNotes.NONE);
  }

  public void save(LogNotes notes) throws IOException {
    create(directory);
    WholeFile.replaceDurably(
        directory,
        Map.of(NOTES, ChecksummedJson.toBytes(new KeptNotes(LocalTaskStore.FORMAT, notes))));
  }

  public PieceWriter begin(LogOrigin origin) throws IOException {
    create(directory);
    return new PieceWriter(origin, directory);
  }

  /** Gives a finished file its name, durably: its container may be removed next. */
  public void publish(Path temp, LogPiece piece) throws IOException {
    Path file = path(piece);
    create(parent(file));
    Files.move(temp, file, StandardCopyOption.ATOMIC_MOVE);
    WholeFile.syncDirectory(parent(file));
  }

  public PieceReader open(LogPiece piece) throws IOException {
    return new PieceReader(path(piece));
  }

  public void delete(LogPiece piece) throws IOException {
    Path file = path(piece);
    Files.deleteIfExists(file);
    // Fails unless the directory is empty.
    if (parent(file).toFile().delete()) {
      parent(parent(file)).toFile().delete();
    }
  }

  private Path path(LogPiece piece) {
    LogOrigin origin = piece.origin();
    return directory
        .resolve(origin.stack().isEmpty() ? NO_STACK : origin.stack())
        .resolve(origin.service())
        .resolve(
            String.join(
                "_",
                Long.toString(piece.firstNanos()),
                Long.toString(piece.lastNanos()),
                Long.toString(origin.createdMillis()),
                origin.isJob() ? "job" : "task",
                origin.replica(),
                origin.task().value() + ".gz"));
  }

  private static void create(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      create(parent(path));
      Files.createDirectories(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      WholeFile.syncDirectory(parent(path));
    }
  }

  private static Path parent(Path path) {
    return path.resolveSibling("");
  }

  private static List<Path> deepestFirst(Path top) throws IOException {
    try (Stream<Path> all = Files.exists(top) ? Files.walk(top) : Stream.empty()) {
      return all.sorted(Comparator.reverseOrder()).toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e);
    }
  }
}
