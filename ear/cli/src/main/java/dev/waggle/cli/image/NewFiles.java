package dev.waggle.cli.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.waggle.cli.command.Duplex;
import dev.waggle.json.EngineJson;
import dev.waggle.model.image.Blob;
import dev.waggle.model.meta.Sha256;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The body of an upload: those files of {@code docker save} that the manager lacks, each as its
 * length in 8 bytes and its bytes in gzip. It is a temporary file, because with most engines only
 * the end of a layer tells its digest.
 */
final class NewFiles implements AutoCloseable {
  private static final int BLOCK = 512;
  private static final int BUFFER = 64 << 10;
  private static final int MAX_MANIFEST = 1 << 20;

  private record Image(String config) {}

  private final FileChannel body;
  private final Set<String> known;
  private String config = "";
  private long unpacked;

  /**
   * @param known the digests of the layers to leave out
   */
  NewFiles(Path directory, Set<String> known) throws IOException {
    this.known = known;
    body =
        FileChannel.open(
            Files.createTempFile(directory, "waggle-upload", ""), READ, WRITE, DELETE_ON_CLOSE);
  }

  /** Reads a tar archive. Engines write short names, so extended headers do not matter. */
  void read(InputStream archive) throws IOException {
    DataInputStream tar = new DataInputStream(archive);
    byte[] header = new byte[BLOCK];
    for (tar.readFully(header); header[0] != 0; tar.readFully(header)) {
      String name = field(header, 0, 100);
      String octal = field(header, 124, 12);
      if (!octal.matches("[0-7]+")) {
        throw new IOException("the archive is damaged, or a layer has more than 8 GB");
      }
      long size = Long.parseLong(octal, 8);
      if (name.equals("manifest.json") && size < MAX_MANIFEST) {
        List<Image> images = EngineJson.api().listFromJson(tar.readNBytes((int) size), Image.class);
        config = images.isEmpty() ? "" : digestIn(images.getFirst().config());
      } else if (header[156] != '0' || size == 0 || known.contains(digestIn(name))) {
        tar.skipNBytes(size);
      } else {
        add(tar, size);
      }
      tar.skipNBytes(-size & (BLOCK - 1));
    }
    tar.transferTo(OutputStream.nullOutputStream()); // the connection is used again
  }

  private static String field(byte[] header, int offset, int length) {
    return new String(header, offset, length, ISO_8859_1).split("\0", 2)[0].strip();
  }

  private static String digestIn(String name) {
    return Blob.DIGEST_PREFIX + name.replaceFirst("^blobs/sha256/|\\.json$", "");
  }

  /** Appends a file, and takes it back if its digest turns out to be known. */
  private void add(DataInputStream tar, long size) throws IOException {
    long start = body.size();
    long content = start + Long.BYTES;
    byte[] head = tar.readNBytes((int) Math.min(size, 4));
    String magic = HexFormat.of().formatHex(head);
    if (magic.equals("28b52ffd")) {
      throw new IOException("a layer is compressed with zstd: use a base image with gzip layers");
    }
    MessageDigest hash = Sha256.newDigest();
    OutputStream out = Channels.newOutputStream(body.position(content));
    long plainSize = size;
    if (magic.startsWith("1f8b08")) {
      copy(head, tar, size, out);
      plainSize =
          new GZIPInputStream(Channels.newInputStream(body.position(content)), BUFFER)
              .transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), hash));
    } else {
      GZIPOutputStream gzip = new FastGzip(out);
      copy(head, tar, size, new DigestOutputStream(gzip, hash));
      gzip.finish();
    }
    if (known.contains(Blob.DIGEST_PREFIX + HexFormat.of().formatHex(hash.digest()))) {
      body.truncate(start);
    } else {
      body.write(ByteBuffer.allocate(Long.BYTES).putLong(0, body.size() - content), start);
      unpacked += plainSize;
    }
  }

  private static void copy(byte[] head, DataInputStream rest, long size, OutputStream out)
      throws IOException {
    out.write(head);
    byte[] buffer = new byte[BUFFER];
    for (long left = size - head.length; left > 0; left -= BUFFER) {
      int count = (int) Math.min(left, BUFFER);
      rest.readFully(buffer, 0, count);
      out.write(buffer, 0, count);
    }
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, BUFFER);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }

  /** The parameters that describe the body to the manager. */
  String query() {
    return "config=" + config.replaceAll("[^\\w:]", "") + "&size=" + unpacked;
  }

  long length() throws IOException {
    return body.size();
  }

  void sendTo(Duplex.Sender out) throws IOException {
    InputStream in = Channels.newInputStream(body.position(0));
    for (byte[] part; (part = in.readNBytes(BUFFER)).length > 0; ) {
      out.send(part);
    }
  }

  @Override
  public void close() throws IOException {
    body.close();
  }
}
