package dev.waggle.node;

import dev.waggle.json.MalformedJsonException;
import dev.waggle.json.SummedJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** A small file of {@link SummedJson} that is replaced as a whole. Only its owner may read it. */
public record SummedFile<T>(Path file, Class<T> form) {
  /** Empty if it is missing or damaged. */
  public Optional<T> read() {
    try {
      return Optional.of(SummedJson.fromBytes(Files.readAllBytes(file), form));
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Without fsync: a power cut may lose it. */
  public void write(T content) throws IOException {
    Files.move(staged(content), file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** It is on the disk when this returns. */
  public void writeDurably(T content) throws IOException {
    Path next = staged(content);
    force(next);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    force(file.resolveSibling("."));
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file);
  }

  private Path staged(T content) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".next");
    Files.deleteIfExists(next);
    Files.createFile(
        next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return Files.write(next, SummedJson.toBytes(content));
  }

  private static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
