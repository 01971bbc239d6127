package dev.waggle.manager.adapter.gate;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A fake Docker Engine: a Unix socket, and a script that serves each request. */
public final class FakeEngine implements AutoCloseable {
  public interface Script {
    /** Serves a request whose head was read; true if the connection can serve another. */
    boolean serve(String head, Wire wire) throws IOException;
  }

  private final Path socket;
  private final ServerSocketChannel listening;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
  private volatile Script script = FakeEngine::describe;
  private volatile Script ping = (_, wire) -> answerPing(wire);
  private volatile String apiVersion = "1.41";
  public final List<String> seen = new CopyOnWriteArrayList<>();

  public FakeEngine(Path socket) throws IOException {
    this.socket = socket;
    listening = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    listening.bind(UnixDomainSocketAddress.of(socket), 1000);
    threads.execute(this::accept);
  }

  public Path socket() {
    return socket;
  }

  public int openConnections() {
    return open.size();
  }

  public void script(Script newScript) {
    script = newScript;
  }

  /** Replaces the response to the gate's version ping. */
  public void onPing(Script newPing) {
    ping = newPing;
  }

  private boolean answerPing(Wire wire) throws IOException {
    wire.send(
        "HTTP/1.1 200 OK\r\nApi-Version: "
            + apiVersion
            + "\r\nBuilder-Version: 1\r\nContent-Length: 0\r\n\r\n");
    return true;
  }

  public void apiVersion(String version) {
    apiVersion = version;
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel channel = listening.accept();
        open.add(channel);
        threads.execute(() -> serve(channel));
      }
    } catch (IOException _) {
      // The test is over.
    }
  }

  private void serve(SocketChannel channel) {
    try (channel) {
      Wire wire = Wire.of(channel);
      boolean more = true;
      while (more) {
        String head = readHead(wire);
        if (head.startsWith("HEAD /_ping ")) {
          more = ping.serve(head, wire);
          continue;
        }
        seen.add(head.lines().findFirst().orElse(""));
        more = script.serve(head, wire);
      }
    } catch (IOException _) {
      // The gate closed its end.
    } finally {
      open.remove(channel);
    }
  }

  private static String readHead(Wire wire) throws IOException {
    StringBuilder head = new StringBuilder();
    for (String line = Answer.readLine(wire.in); !line.isEmpty(); line = Answer.readLine(wire.in)) {
      head.append(line).append('\n');
    }
    return head.toString();
  }

  /** Echoes the request's head and the length of its body. */
  public static boolean describe(String head, Wire wire) throws IOException {
    int length = contentLength(head);
    wire.in.skipNBytes(length);
    String text = "engine\n" + head + "body " + length + "\n";
    wire.send("HTTP/1.1 200 OK\r\nContent-Length: " + text.length() + "\r\n\r\n" + text);
    return true;
  }

  public static int contentLength(String head) {
    return head.lines()
        .filter(line -> line.regionMatches(true, 0, "content-length:", 0, 15))
        .mapToInt(line -> Integer.parseInt(line.substring(15).trim()))
        .findFirst()
        .orElse(0);
  }

  @Override
  public void close() throws IOException {
    listening.close();
    for (SocketChannel channel : open) {
      channel.close();
    }
    threads.shutdownNow();
  }
}
