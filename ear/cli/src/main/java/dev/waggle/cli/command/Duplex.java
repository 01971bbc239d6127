package dev.waggle.cli.command;

import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A connection of its own to a node, for a stream in both directions.
 *
 * @param outEnd closes only the sending direction
 */
public record Duplex(InputStream in, Sender out, Closeable outEnd, Closeable whole)
    implements Closeable {
  /** Sends bytes at once, also while another thread reads. */
  public interface Sender {
    void send(byte[] bytes) throws IOException;
  }

  static Duplex of(Path socket) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    return new Duplex(
        Channels.newInputStream(channel),
        bytes -> channel.write(ByteBuffer.wrap(bytes)),
        channel::shutdownOutput,
        channel);
  }

  /** Sends a request, and returns the body as it arrives. Fails with the node's error. */
  public DataInputStream request(String method, String path, String... headers) throws IOException {
    LocalHttpExchange exchange = send(method, path, headers);
    if (exchange.status() >= 300) {
      throw Failure.of(ErrorResponse.of(exchange.answer()));
    }
    return new DataInputStream(exchange.body());
  }

  private LocalHttpExchange send(String method, String path, String... headers) throws IOException {
    out.send(LocalHttp.request(method, path, "", Stream.of(headers)));
    return new LocalHttpExchange(in, Duration.ofNanos(Long.MAX_VALUE), _ -> {});
  }

  /** Reads the next frame of a multiplexed Docker stream; empty at its end. */
  public static Optional<Frame> frame(DataInputStream stream) throws IOException {
    int kind = stream.read();
    if (kind < 0) {
      return Optional.empty();
    }
    try {
      stream.readFully(new byte[3]);
      int size = stream.readInt() & Integer.MAX_VALUE;
      byte[] bytes = stream.readNBytes(size);
      if (bytes.length < size) {
        throw new EOFException();
      }
      return Optional.of(new Frame(kind == 1, bytes));
    } catch (IOException _) {
      throw new EOFException("the stream broke inside a frame");
    }
  }

  /** A piece of standard output or standard error. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Frame(boolean isStdout, byte[] bytes) {}

  @Override
  public void close() throws IOException {
    whole.close();
  }
}
