package dev.waggle.model.stack;

import dev.waggle.model.spec.Payload;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A project's directory as the data of one config. It has no times and no owners, so that each
 * checkout gives the same.
 *
 * @param path the directory, relative to the project
 * @param entries by their paths in the directory; a parent comes before its children
 */
public record DirectoryArchive(String path, SortedMap<String, Entry> entries) {
  public static final int MAX_ENTRIES = 1_000;

  /** Each task has its copy in memory. */
  public static final int MAX_BYTES = 5 << 20;

  /** For all directories of a stack. One transaction must hold them and those that they replace. */
  public static final int MAX_PACKED_BYTES = 600 << 10;

  private static final String MAGIC = "waggle directory 1";

  /** The names are stored. */
  public enum Kind {
    DIRECTORY,
    FILE,
    EXECUTABLE,
    LINK
  }

  /**
   * @param bytes a file's content, or a link's target
   */
  public record Entry(Kind kind, Payload bytes) {
    public static Entry empty(Kind kind) {
      return new Entry(kind, Payload.of(new byte[0]));
    }

    public String text() {
      return new String(bytes.bytes(), StandardCharsets.UTF_8);
    }
  }

  public Payload pack() {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(new DeflaterOutputStream(packed))) {
      out.writeUTF(MAGIC);
      out.writeUTF(path);
      out.writeInt(entries.size());
      for (var entry : entries.entrySet()) {
        out.writeUTF(entry.getKey());
        out.writeUTF(entry.getValue().kind().name());
        out.writeInt(entry.getValue().bytes().size());
        out.write(entry.getValue().bytes().bytes());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Payload.owning(packed.toByteArray());
  }

  /** Empty if the bytes are no archive, exceed a limit, or would write outside the directory. */
  public static Optional<DirectoryArchive> unpack(Payload packed) {
    try (var in = new DataInputStream(new InflaterInputStream(packed.stream()))) {
      require(in.readUTF().equals(MAGIC));
      var archive = new DirectoryArchive(in.readUTF(), new TreeMap<>());
      int count = in.readInt();
      require(count <= MAX_ENTRIES && isPath(archive.path));
      for (int left = MAX_BYTES; count > 0; count--) {
        String name = in.readUTF();
        Kind kind = Kind.valueOf(in.readUTF());
        int size = in.readInt();
        require(size >= 0 && size <= left && archive.canAdd(name));
        left -= size;
        byte[] bytes = new byte[size];
        in.readFully(bytes);
        Entry entry = new Entry(kind, Payload.owning(bytes));
        require(kind != Kind.LINK || isPath(entry.text()));
        archive.entries.put(name, entry);
      }
      require(in.read() < 0);
      return Optional.of(archive);
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Whether the name is new and its parent is a directory, so that no write follows a link. */
  public boolean canAdd(String name) {
    int slash = name.lastIndexOf('/');
    return isPath(name)
        && !entries.containsKey(name)
        && !name.substring(slash + 1).matches("\\.{0,2}")
        && (slash < 0 || Entry.empty(Kind.DIRECTORY).equals(entries.get(name.substring(0, slash))));
  }

  /** Guesses the kind of a mount point that the archive lacks: a spec does not tell it. */
  public static boolean isNamedLikeFile(String source) {
    return source.matches("/.*[^/]\\.[a-z]{2,5}");
  }

  private static boolean isPath(String text) {
    return text.matches("[^\\x00]{1,2000}");
  }

  private static void require(boolean valid) throws IOException {
    if (!valid) {
      throw new IOException("no directory archive");
    }
  }
}
