package dev.waggle.node;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads {@code <data>/node/}: the {@link MembershipFile} in it, or the individual files if that is
 * unreadable. The writer replaces whole files by renaming, so that a reader sees an old file or a
 * new one and nothing between. Thread-safe.
 */
public final class NodeDirectory {
  public static final String NAME = "node";
  public static final String IDENTITY = "node.json";
  public static final String CERTIFICATE = "cert.pem";
  public static final String KEY = "key.pem";
  public static final String ROOT = "ca.pem";

  /** With autolock, this file replaces all key files. It is encrypted with the unlock key. */
  public static final String SEALED = "keys.sealed";

  /** In directories of format 1, lists the files that are being replaced together. */
  public static final String COMMIT = ".commit";

  private static final List<String> WATCHED =
      List.of(MembershipFile.NAME, IDENTITY, CERTIFICATE, KEY, ROOT);
  private static final int MAX_BYTES = 1 << 20;
  private static final int ATTEMPTS = 1000;

  private final Path directory;
  private final UnlockedCredentials unlocked;

  /**
   * @param data the node's data directory; it need not exist
   */
  public NodeDirectory(Path data) {
    this.directory = data.resolve(NAME);
    this.unlocked = new UnlockedCredentials(data);
  }

  /**
   * Returns the node's identity; empty if it is in no swarm, or if that is not known.
   *
   * @throws UncheckedIOException if the file is there but cannot be read or understood
   */
  public Optional<NodeIdentity> identity() {
    Optional<MembershipFile> stored = membership();
    return (stored.isPresent() ? stored.get().file(IDENTITY) : read(IDENTITY)).map(this::decode);
  }

  /**
   * Whether the membership file records that the node's membership has ended. A missing or damaged
   * file never counts as such a record.
   *
   * @param node the node to check; empty to ask whether this directory is in no swarm at all
   */
  public boolean hasEnded(Optional<NodeId> node) {
    Optional<MembershipFile> stored = membership();
    Optional<NodeIdentity> current = stored.flatMap(k -> k.file(IDENTITY)).map(this::decode);
    if (current.filter(identity -> identity.stage() == Stage.LEAVING).isPresent()) {
      return true;
    }
    boolean otherNode = node.isPresent() && !current.map(NodeIdentity::nodeId).equals(node);
    return stored.filter(MembershipFile::certain).isPresent() && (current.isEmpty() || otherNode);
  }

  /** Returns empty if the file is missing or damaged. */
  private Optional<MembershipFile> membership() {
    try {
      return MembershipFile.read(directory);
    } catch (IOException _) {
      return Optional.empty(); // the manager WAR reports it, and repairs it at the next start
    }
  }

  /**
   * Returns a matching certificate, key and root; empty if one is missing or the node is locked.
   *
   * @throws UncheckedIOException if one cannot be read
   */
  public Optional<NodeCredentials> credentials() {
    return readFromDisk().or(unlocked::get);
  }

  /** Whether the node's keys are kept under an unlock key. */
  public boolean isSealed() {
    return membership()
        .map(stored -> stored.file(SEALED))
        .orElseGet(() -> read(SEALED))
        .isPresent();
  }

  private Optional<NodeCredentials> readFromDisk() {
    Optional<MembershipFile> stored = membership();
    return stored.isPresent()
        ? credentials(
            text(stored.get(), CERTIFICATE), text(stored.get(), KEY), text(stored.get(), ROOT))
        : readSeparateFiles();
  }

  private static Optional<String> text(MembershipFile stored, String name) {
    return stored.file(name).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  private static Optional<NodeCredentials> credentials(
      Optional<String> certificate, Optional<String> key, Optional<String> root) {
    return certificate.flatMap(c -> key.flatMap(k -> root.map(r -> new NodeCredentials(c, k, r))));
  }

  private Optional<NodeCredentials> readSeparateFiles() {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      String before = stamp();
      Optional<String> certificate = text(CERTIFICATE);
      Optional<String> key = text(KEY);
      Optional<String> root = text(ROOT);
      if (!Files.exists(directory.resolve(COMMIT)) && before.equals(stamp())) {
        return credentials(certificate, key, root);
      }
      Thread.onSpinWait();
    }
    throw new UncheckedIOException(
        new IOException("the certificate in " + directory + " is being replaced again and again"));
  }

  /** Returns a stamp that changes with any file. Cheap enough to poll several times a second. */
  public String stamp() {
    StringBuilder stamp = new StringBuilder();
    for (String name : WATCHED) {
      stamp.append(name).append('=').append(stampOf(directory.resolve(name))).append(' ');
    }
    return stamp.append(unlocked.stamp()).toString();
  }

  private static String stampOf(Path file) {
    try {
      return FileStamp.of(file);
    } catch (NoSuchFileException _) {
      return "none";
    } catch (IOException e) {
      throw new UncheckedIOException("cannot inspect " + file, e);
    }
  }

  /** Parses the content of the identity file. */
  public NodeIdentity decode(byte[] json) {
    Path file = directory.resolve(IDENTITY);
    try {
      NodeIdentity identity = EngineJson.log().fromJson(json, NodeIdentity.class);
      if (identity.format() > NodeIdentity.FORMAT) {
        throw new UncheckedIOException(
            new IOException(
                file + " was written by a newer version (format " + identity.format() + ")"));
      }
      return identity;
    } catch (MalformedJsonException | IllegalArgumentException e) {
      throw new UncheckedIOException(new IOException(file + " is damaged: " + e.getMessage(), e));
    }
  }

  private Optional<String> text(String name) {
    return read(name).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  private Optional<byte[]> read(String name) {
    Path file = directory.resolve(name);
    try {
      if (Files.size(file) > MAX_BYTES) {
        throw new IOException(file + " is larger than " + MAX_BYTES + " bytes");
      }
      return Optional.of(Files.readAllBytes(file));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }
}
