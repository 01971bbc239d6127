package dev.waggle.up;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.node.AgentDirectory;
import dev.waggle.node.host.BootId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the leader that this node is starting, long before its server is up. The managers still
 * probe the port of the previous process; this listens there and sends {@code starting <node id>
 * <boot id>} on each connection. It needs no key, so it also works on a locked manager.
 */
final class StartAnnouncer implements AutoCloseable {

  private static final Pattern LINE = Pattern.compile("([0-9a-z]+) (\\S+):([0-9]{4,5})\n");
  private static final Path BOOT_ID = Path.of(BootId.FILE);

  /** A full accept queue drops probes, so a stalled process would look like a dead machine. */
  private static final int BACKLOG = 4096;

  private final Optional<ServerSocket> listener;

  private StartAnnouncer(Optional<ServerSocket> listener) {
    this.listener = listener;
  }

  /** Starts listening, unless the node has never had a session. A failure only warns. */
  static StartAnnouncer open(Path data) {
    Matcher probe =
        LINE.matcher(read(data.resolve(AgentDirectory.NAME).resolve(AgentDirectory.PROBE)));
    if (!probe.matches()) {
      return new StartAnnouncer(Optional.empty());
    }
    try {
      ServerSocket listener = listen(probe.group(2), Integer.parseInt(probe.group(3)));
      String greeting = "starting " + probe.group(1) + " " + read(BOOT_ID).strip();
      Thread thread = new Thread(() -> greet(listener, greeting), "start-announcer");
      thread.setDaemon(true);
      thread.start();
      return new StartAnnouncer(Optional.of(listener));
    } catch (IOException | IllegalArgumentException e) {
      Console.print(
          "cannot announce this start on port "
              + probe.group(3)
              + " ("
              + e.getMessage()
              + "): if the start takes longer than the swarm's Grace setting, the swarm replaces"
              + " this node's tasks");
      return new StartAnnouncer(Optional.empty());
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException _) {
      return "";
    }
  }

  /** Binds all addresses, as the advertised one may be a router's, unless that is loopback. */
  private static ServerSocket listen(String host, int port) throws IOException {
    InetSocketAddress at =
        host.startsWith("127.") || host.equals("[::1]")
            ? new InetSocketAddress(host, port)
            : new InetSocketAddress(port);
    ServerSocket listener = new ServerSocket();
    try {
      listener.setReuseAddress(true);
      listener.bind(at, BACKLOG);
      return listener;
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  private static void greet(ServerSocket listener, String greeting) {
    while (!listener.isClosed()) {
      try (Socket connection = listener.accept()) {
        connection.getOutputStream().write(greeting.getBytes(US_ASCII));
      } catch (IOException _) {
        // A plain probe closes the connection without reading.
      }
    }
  }

  @Override
  public void close() {
    try {
      if (listener.isPresent()) {
        listener.get().close();
      }
    } catch (IOException e) {
      Console.print("cannot close the port that announced this start: " + e.getMessage());
    }
  }
}
