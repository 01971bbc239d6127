package dev.waggle.agent.adapter.managerlink;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.model.image.Blob;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.model.spec.Payload;
import dev.waggle.node.ConnectionThreads;
import dev.waggle.node.http.HttpHead;
import dev.waggle.node.http.HttpReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of the registry API that a pull needs. Engines trust 127.0.0.1 without TLS. A password
 * keeps the host's other users out.
 */
final class LoopbackRegistry implements ImageRelay {
  private static final Logger LOG = System.getLogger(LoopbackRegistry.class.getName());
  private static final Pattern LOGIN = Pattern.compile("(?i)basic (\\S+)");
  private static final Pattern RANGE = Pattern.compile("(?i)bytes=(\\d{1,18})-");
  private static final String ROOT = "/v2/";
  private static final String BLOBS = ROOT + REPOSITORY + "/blobs/";
  private static final int TLS_HANDSHAKE = 0x16;
  private static final int HEAD_TIMEOUT_MILLIS = 10_000;
  private static final int MAX_CONCURRENT = 16;
  private static final int BACKLOG = 256;

  private final RelayedImage image;
  private final ServerSocketChannel server;
  private final byte[] login = ("waggle:" + UUID.randomUUID()).getBytes(US_ASCII);
  private final ConnectionThreads threads =
      new ConnectionThreads("waggle-image-relay", MAX_CONCURRENT);

  LoopbackRegistry(RelayedImage image) {
    this.image = image;
    try {
      server = ServerSocketChannel.open(StandardProtocolFamily.INET);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String awaitName() throws InterruptedException {
    image.awaitManifest();
    try {
      server.bind(new InetSocketAddress("127.0.0.1", 0), BACKLOG);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    threads.serve(server, this::serve);
    return name();
  }

  private String name() {
    return "127.0.0.1:" + server.socket().getLocalPort() + "/" + REPOSITORY + "@" + image.digest();
  }

  @Override
  public String registryAuth() {
    return RegistryAccount.of(Payload.of(login)).authFor(name());
  }

  @Override
  public Optional<String> trouble() {
    return image.trouble();
  }

  @Override
  public void close() {
    threads.close();
    image.release();
    try {
      server.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot close the port of a pull: {0}", e.toString());
    }
  }

  private void serve(SocketChannel client) throws IOException, InterruptedException {
    client.socket().setSoTimeout(HEAD_TIMEOUT_MILLIS);
    client.socket().setTcpNoDelay(true);
    InputStream in = new BufferedInputStream(client.socket().getInputStream());
    OutputStream out = client.socket().getOutputStream();
    in.mark(1);
    if (in.read() == TLS_HANDSHAKE) {
      writeHead(out, 400, 0); // engines try TLS first, and would wait 10 s for an answer
    } else {
      in.reset();
      answer(HttpReader.ofRequest(in::read).awaitHead(), out);
    }
  }

  private void answer(HttpHead head, OutputStream out) throws IOException, InterruptedException {
    if (!head.method().matches("GET|HEAD") || !hasLogin(head)) {
      writeHead(out, 401, 0, "WWW-Authenticate: Basic realm=\"waggle\"");
      return;
    }
    boolean hasBody = head.method().equals("GET");
    String path = head.target();
    Optional<Blob> blob =
        path.startsWith(BLOBS) ? image.blob(path.substring(BLOBS.length())) : Optional.empty();
    if (blob.isPresent()) {
      long offset = writeBlobHead(out, head, blob.get().size());
      if (hasBody) {
        image.copy(blob.get(), offset, out);
      }
    } else if (path.equals(ROOT + REPOSITORY + "/manifests/" + image.digest())) {
      writeHead(
          out,
          200,
          image.manifest().length,
          "Content-Type: application/vnd.oci.image.manifest.v1+json",
          "Docker-Content-Digest: " + image.digest());
      if (hasBody) {
        out.write(image.manifest());
      }
    } else {
      writeHead(out, path.equals(ROOT) ? 200 : 404, 0);
    }
  }

  private boolean hasLogin(HttpHead head) {
    Matcher sent = LOGIN.matcher(head.header("Authorization").orElse(""));
    return sent.matches()
        && MessageDigest.isEqual(
            Base64.getEncoder().encode(login), sent.group(1).getBytes(US_ASCII));
  }

  /** Returns where the body begins. Other ranges than the rest of the blob are ignored. */
  private static long writeBlobHead(OutputStream out, HttpHead request, long size)
      throws IOException {
    Matcher range = RANGE.matcher(request.header("Range").orElse(""));
    long offset = range.matches() ? Long.parseLong(range.group(1)) : size;
    if (offset >= size) {
      writeHead(out, 200, size);
      return 0;
    }
    writeHead(
        out, 206, size - offset, "Content-Range: bytes %s-%s/%s".formatted(offset, size - 1, size));
    return offset;
  }

  private static void writeHead(OutputStream out, int status, long length, String... headers)
      throws IOException {
    out.write(HttpHead.response(status, length).with(headers).bytes());
  }
}
