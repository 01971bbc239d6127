package dev.waggle.model.stack;

import dev.waggle.model.meta.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;

/**
 * The content of a client's files, for a comparison with a node's. Times, modes and owners differ
 * between checkouts, and do not count.
 *
 * @param files digests by path in the directory. A single file has the empty path
 * @param complete false if a file was unreadable or over a limit
 */
public record FileDigests(Map<String, String> files, boolean complete) {
  /** For all directories of a stack. A node must read them within seconds. */
  public static final int MAX_FILES = 10_000;

  public static final long MAX_BYTES = 250L << 20;

  /** In place of a digest: there is no such file, or none that a client could have listed. */
  public static final String NO_FILE = "-";

  /** Digests the rest of the stream. Clients and nodes of all versions must agree on it. */
  public static String of(InputStream content) throws IOException {
    MessageDigest hash = Sha256.newDigest();
    content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), hash));
    return HexFormat.of().formatHex(hash.digest(), 0, 16);
  }
}
