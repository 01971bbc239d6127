package dev.waggle.cli.console;

import dev.waggle.cli.command.Failure;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Forwards a loopback port to a manager's, until this process ends. The port is bound here, and ssh
 * listens on a private socket: so nobody can take the port when ssh ends first.
 */
record SshTunnel(Process ssh, UnixDomainSocketAddress socket) {
  /** Its own connection, because a ControlMaster would keep the forwarding. */
  private static final String SSH =
      "ssh -aTx -S none -o ConnectTimeout=30 -o ServerAliveInterval=15 -o ClearAllForwardings=no";

  static SshTunnel start(String dockerHost, int remotePort) throws IOException {
    Path socket = Files.createTempDirectory("waggle").resolve("ssh");
    List.of(socket.resolveSibling(""), socket).forEach(path -> path.toFile().deleteOnExit());
    List<String> words = new ArrayList<>(List.of(SSH.split(" ")));
    words.addAll(List.of("-L", socket + ":127.0.0.1:" + remotePort));
    words.addAll(destination(dockerHost));
    words.add("cat"); // ends with its input, and so ends ssh even if this process is killed
    Process ssh = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    Runtime.getRuntime().addShutdownHook(new Thread(ssh::destroy));
    return new SshTunnel(ssh, UnixDomainSocketAddress.of(socket));
  }

  /** The arguments of ssh for {@code ssh://[USER@]HOST[:PORT][/SOCKET]}. */
  static List<String> destination(String dockerHost) {
    String[] parts = URI.create(dockerHost).getAuthority().split(":(?=\\d+$)", 2);
    String login = parts[0].replaceAll("[\\[\\]]", "");
    return parts.length == 1 ? List.of("--", login) : List.of("-p", parts[1], "--", login);
  }

  /** Waits for the login. Only a request shows whether sshd forwards. */
  void awaitConsole() throws InterruptedException {
    while (ssh.isAlive() && !Files.exists(socket.getPath())) {
      Thread.sleep(50);
    }
    Thread.sleep(50); // ssh creates the socket just before it listens
    try (SocketChannel console = SocketChannel.open(socket)) {
      console.write(ByteBuffer.wrap(LocalHttp.request("GET", "/ui/", "", Stream.of())));
      if (console.read(ByteBuffer.allocate(1)) < 0) {
        throw new IOException("closed");
      }
    } catch (IOException _) {
      throw new Failure(
          "ssh cannot forward the console's port: set \"AllowTcpForwarding local\" for the manager's sshd, or start the node with --console");
    }
  }

  /**
   * Returns a free port, which is then bound on 127.0.0.1 and on ::1, where browsers look first.
   */
  int listen() throws IOException {
    boolean hasIpv6 = NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null;
    return listen("127.0.0.1", hasIpv6 ? listen("::1", 0) : 0);
  }

  private int listen(String address, int port) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    server.bind(new InetSocketAddress(address, port));
    inBackground(() -> {
      while (true) {
        SocketChannel browser = server.accept();
        inBackground(() -> relay(browser));
      }
    });
    return server.socket().getLocalPort();
  }

  private void relay(SocketChannel browser) throws IOException {
    try (browser;
        SocketChannel console = SocketChannel.open(socket)) {
      inBackground(() -> copy(browser, console));
      copy(console, browser);
    }
  }

  private static void copy(SocketChannel from, SocketChannel to) throws IOException {
    try (to) {
      for (ByteBuffer bytes = ByteBuffer.allocate(1 << 15); from.read(bytes.clear()) >= 0; ) {
        to.write(bytes.flip());
      }
    }
  }

  private interface Io {
    void run() throws IOException;
  }

  /** An error only ends that connection, and the page connects again. */
  private static void inBackground(Io work) {
    new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException _) {
                // The browser or ssh has gone.
              }
            })
        .start();
  }
}
