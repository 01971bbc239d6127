package dev.waggle.manager.app.membership;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Temporary listeners on the ports of a joining node, until the real ones open. Their greeting
 * proves to a manager that the advertised addresses lead to this very machine.
 */
final class ReachabilityCheck implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ReachabilityCheck.class.getName());
  private static final int GREETING_BYTES = 16;
  private static final int PATIENCE_MILLIS = 1_000;

  private final String greeting;
  private final List<ServerSocket> doors = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  private ReachabilityCheck(String greeting) {
    this.greeting = greeting;
  }

  /**
   * Opens both doors.
   *
   * @param raft missed only by a manager, which is told by who cannot reach it
   * @throws RejectedException if this machine cannot listen at the cluster door
   */
  static ReachabilityCheck open(
      InetSocketAddress cluster, InetSocketAddress raft, RandomGenerator random) {
    byte[] bytes = new byte[GREETING_BYTES];
    random.nextBytes(bytes);
    ReachabilityCheck greeter = new ReachabilityCheck(HexFormat.of().formatHex(bytes));
    try {
      greeter.open(cluster);
    } catch (IOException e) {
      throw new RejectedException(
          Rejection.badParameter(
              "cannot listen on "
                  + cluster.getHostString()
                  + ":"
                  + cluster.getPort()
                  + " ("
                  + e.getMessage()
                  + "): free the port, or choose another address with --listen-addr"));
    }
    try {
      greeter.open(raft);
    } catch (IOException e) {
      LOG.log(
          Level.DEBUG,
          "cannot listen on {0} for the reachability check: {1}",
          raft,
          e.getMessage());
    }
    return greeter;
  }

  /** Says that at one door. */
  static ReachabilityCheck saying(String greeting, InetSocketAddress at) throws IOException {
    ReachabilityCheck greeter = new ReachabilityCheck(greeting);
    greeter.open(at);
    return greeter;
  }

  private void open(InetSocketAddress at) throws IOException {
    ServerSocket door = new ServerSocket();
    try {
      door.setReuseAddress(true);
      door.bind(at);
    } catch (IOException e) {
      door.close();
      throw e;
    }
    doors.add(door);
    Thread thread = Threads.daemon("waggle-greeter", () -> greet(door));
    threads.add(thread);
    thread.start();
  }

  private void greet(ServerSocket door) {
    while (!door.isClosed()) {
      try (Socket guest = door.accept();
          OutputStream out = guest.getOutputStream()) {
        out.write(greeting.getBytes(US_ASCII));
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "cannot answer a reachability check: {0}", e.getMessage());
      }
    }
  }

  String greeting() {
    return greeting;
  }

  /**
   * Why a machine is not reached at an address, or empty if it is. Blocks two seconds at most.
   *
   * @param at host and port
   */
  static Optional<String> miss(String at, String greeting) {
    try (Socket socket = new Socket()) {
      socket.connect(Addressing.socketAddress(at), PATIENCE_MILLIS);
      socket.setSoTimeout(PATIENCE_MILLIS);
      String heard = new String(socket.getInputStream().readNBytes(greeting.length()), US_ASCII);
      return heard.equals(greeting)
          ? Optional.empty()
          : Optional.of("a different process answers at that address");
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() {
    for (ServerSocket door : doors) {
      try {
        door.close();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "cannot close a listener: {0}", e.getMessage());
      }
    }
    // The port is free only when its thread has come back from accepting.
    threads.forEach(thread -> Threads.end(Duration.ofMillis(PATIENCE_MILLIS), thread));
  }
}
