package dev.waggle.node;

import dev.waggle.json.ChecksummedJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.spec.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code <data>/node/membership.json}: a node's whole membership state, in one file with a
 * checksum. It is authoritative. The directory's other files are copies for humans, older versions
 * and recovery. When the node leaves, this file stays and records that the node is in no swarm,
 * because missing files prove nothing.
 *
 * @param format the version of the file format
 * @param certain whether the join or leave was recorded with a checksum. False for data migrated
 *     from format 1, which may already have been damaged
 * @param files the contents of the other files, by name
 */
public record MembershipFile(int format, boolean certain, Map<String, Payload> files) {
  public static final String NAME = "membership.json";
  public static final int FORMAT = 2;

  public MembershipFile {
    files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
  }

  public Optional<byte[]> file(String name) {
    return Optional.ofNullable(files.get(name)).map(Payload::bytes);
  }

  /** Returns a copy with the given files replaced, or deleted where the value is empty. */
  public MembershipFile with(Map<String, Optional<byte[]>> changed, boolean nowCertain) {
    SortedMap<String, Payload> next = new TreeMap<>(files);
    changed.forEach((name, bytes) ->
        bytes.ifPresentOrElse(b -> next.put(name, Payload.of(b)), () -> next.remove(name)));
    return new MembershipFile(FORMAT, nowCertain, next);
  }

  public byte[] toBytes() {
    return ChecksummedJson.toBytes(this);
  }

  /**
   * Reads a node's membership file.
   *
   * @param node {@code <data>/node}
   * @return empty if there is no such file
   * @throws IOException if it cannot be read, or is damaged
   */
  public static Optional<MembershipFile> read(Path node) throws IOException {
    Path file = node.resolve(NAME);
    try {
      return Optional.of(ChecksummedJson.fromBytes(Files.readAllBytes(file), MembershipFile.class));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (MalformedJsonException | IllegalArgumentException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }
}
