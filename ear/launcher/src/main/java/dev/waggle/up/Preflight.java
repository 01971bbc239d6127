package dev.waggle.up;

import dev.waggle.node.LocalHttp;
import dev.waggle.node.NodeDirectory;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the engine and the ports before the server starts, so that a mistake is reported at once,
 * not five seconds later in a log. The node itself checks again what it needs.
 *
 * <p>Settings: {@code data=DIR}, {@code runtime=docker|process}, {@code engine=unix:///PATH}, and
 * if given to the node {@code listen=ADDR:PORT} and {@code raft-port=PORT}.
 */
final class Preflight {
  private static final int PRIVILEGED_PORTS = 1024;
  private static final int DEFAULT_PORT = 2377;
  private static final Duration INFO_TIMEOUT = Duration.ofSeconds(5);

  private final Map<String, String> settings;

  Preflight(Map<String, String> settings) {
    this.settings = Map.copyOf(settings);
  }

  /** Throws {@link CannotStart} if the engine or a port that the node needs is unavailable. */
  void check() {
    boolean member = isMember();
    if (!member && setting("runtime").filter("docker"::equals).isPresent()) {
      requireEngine(setting("engine").orElseThrow());
    }
    setting("listen").ifPresent(listen -> requireFree(listen, member));
  }

  /** Warns if Docker's own swarm holds port 2377. Not fatal: {@code swarm init} takes any port. */
  Optional<String> warning() {
    return setting("listen").isEmpty()
            && !isMember()
            && !isFree(DEFAULT_PORT)
            && engineManagesOn(DEFAULT_PORT)
        ? Optional.of("port " + DEFAULT_PORT + heldByEngine())
        : Optional.empty();
  }

  private boolean isMember() {
    Path data = Path.of(setting("data").orElseThrow());
    return Files.exists(data.resolve(NodeDirectory.NAME).resolve(NodeDirectory.IDENTITY));
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(port));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Searches the response as text, because the launcher has no JSON codec. */
  private boolean engineManagesOn(int port) {
    try {
      LocalHttp engine = new LocalHttp(socketOf(setting("engine").orElseThrow()));
      String info = new String(engine.get("/info", INFO_TIMEOUT).body(), StandardCharsets.UTF_8);
      return info.contains("\"ControlAvailable\":true") && info.contains(":" + port + "\"");
    } catch (IOException _) {
      return false;
    }
  }

  private String heldByEngine() {
    return " is held by Docker's own swarm: run docker -H "
        + setting("engine").orElseThrow()
        + " swarm leave, or run beside it with --listen 0.0.0.0:2477";
  }

  private static Path socketOf(String url) {
    return Path.of(url.substring("unix://".length()));
  }

  private Optional<String> setting(String name) {
    return Optional.ofNullable(settings.get(name));
  }

  private static void requireEngine(String url) {
    Path socket = socketOf(url);
    if (Files.exists(socket) && !Files.isWritable(socket)) {
      throw new CannotStart(
          "this user may not use the Docker Engine at "
              + url
              + ": use sudo, join the socket's group, or run tasks as processes with --runtime process");
    }
    if (!new LocalHttp(socket).answersPing()) {
      throw new CannotStart(
          "no Docker Engine answers at "
              + url
              + ": start it, choose another with --engine, or run tasks as processes with --runtime"
              + " process");
    }
  }

  /**
   * Requires both cluster ports to be free. A swarm {@code member} starts even if the machine has
   * lost that address, because the running node can be given a new one.
   */
  private void requireFree(String listen, boolean member) {
    int colon = listen.lastIndexOf(':');
    int port = Integer.parseInt(listen.substring(colon + 1));
    InetAddress address = resolved(listen.substring(0, colon));
    if (member && !isOfThisMachine(address)) {
      return;
    }
    bindOnce("--listen", address, port);
    bindOnce("--raft-port", address, setting("raft-port").map(Integer::parseInt).orElse(port + 1));
  }

  private static InetAddress resolved(String host) {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException _) {
      throw new CannotStart("--listen: " + host + " is neither an address nor a known host name");
    }
  }

  private static boolean isOfThisMachine(InetAddress address) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(address, 0));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Test-binds the port. Finds a failure's cause by probing, as error texts are localized. */
  private void bindOnce(String option, InetAddress address, int port) {
    String where =
        (address instanceof Inet6Address ? "[%s]:%s" : "%s:%s")
            .formatted(address.getHostAddress(), port);
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(address, port));
    } catch (IOException e) {
      if (isTaken(e, address, port) && engineManagesOn(port)) {
        throw new CannotStart(option + ": " + where + heldByEngine());
      }
      throw new CannotStart(
          isTaken(e, address, port)
              ? option + ": " + where + " is in use: stop what uses it, or choose another port"
              : option + ": cannot listen on " + where + ": " + e.getMessage());
    }
  }

  private static boolean isTaken(IOException failure, InetAddress address, int port) {
    boolean mayBind = port >= PRIVILEGED_PORTS || "root".equals(System.getProperty("user.name"));
    return failure instanceof BindException && mayBind && isOfThisMachine(address);
  }
}
