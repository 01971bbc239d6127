package dev.waggle.agent.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An engine behind a unix socket that shows containers as running, and never answers to a change.
 */
final class StuckEngine implements AutoCloseable {
  private static final String RUNNING =
      "{\"Id\":\"c1\",\"State\":{\"Status\":\"running\",\"Pid\":7}}";

  final List<String> asked = new CopyOnWriteArrayList<>();
  private final List<SocketChannel> open = new CopyOnWriteArrayList<>();
  private final Path path;
  private final ServerSocketChannel listener;

  StuckEngine(Path path) throws IOException {
    this.path = path;
    this.listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    listener.bind(UnixDomainSocketAddress.of(path));
    Thread thread = new Thread(this::serve, "stuck-engine");
    thread.setDaemon(true);
    thread.start();
  }

  URI address() {
    return URI.create("unix://" + path);
  }

  private void serve() {
    try {
      while (true) {
        SocketChannel client = listener.accept();
        open.add(client);
        ByteBuffer head = ByteBuffer.allocate(8192);
        client.read(head);
        String line =
            new String(head.array(), 0, head.position(), StandardCharsets.ISO_8859_1)
                .lines()
                .findFirst()
                .orElse("");
        asked.add(line);
        if (line.startsWith("GET ")) {
          answer(client);
        }
      }
    } catch (IOException _) {
      // closed
    }
  }

  private static void answer(SocketChannel client) throws IOException {
    String answer =
        "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
            + RUNNING.length()
            + "\r\n\r\n"
            + RUNNING;
    client.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.US_ASCII)));
    client.close();
  }

  @Override
  public void close() {
    try {
      listener.close();
      for (SocketChannel client : open) {
        client.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
