package dev.waggle.manager.app.admission;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.node.Threads;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Temporary listeners on the ports of a joining node, until the real ones open. They send a random
 * text, the greeting, which proves to a manager that the advertised addresses lead to this very
 * machine.
 */
public final class ReachabilityCheck implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ReachabilityCheck.class.getName());
  private static final int GREETING_BYTES = 16;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  /** Allows for one lost SYN. */
  private static final long MIN_WAIT_MILLIS = 2_000;

  private static final long MAX_WAIT_MILLIS = 15_000;

  private final String greeting;
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  private ReachabilityCheck(String greeting) {
    this.greeting = greeting;
  }

  /**
   * Opens both listeners.
   *
   * @param raft may fail to open: only a manager needs it, and the leader then rejects the join
   * @throws RejectedException if this machine cannot listen at the cluster port
   */
  public static ReachabilityCheck open(
      InetSocketAddress cluster, InetSocketAddress raft, RandomGenerator random) {
    byte[] bytes = new byte[GREETING_BYTES];
    random.nextBytes(bytes);
    ReachabilityCheck greeter = new ReachabilityCheck(HexFormat.of().formatHex(bytes));
    try {
      greeter.open(cluster);
    } catch (IOException e) {
      throw RejectedException.badParameter(
          "cannot listen on "
              + Addressing.text(cluster)
              + " ("
              + e.getMessage()
              + "): free the port, or choose another address with --listen-addr");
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

  /** Opens a single listener that sends the given greeting. */
  public static ReachabilityCheck withGreeting(String greeting, InetSocketAddress at)
      throws IOException {
    ReachabilityCheck greeter = new ReachabilityCheck(greeting);
    greeter.open(at);
    return greeter;
  }

  private void open(InetSocketAddress at) throws IOException {
    ServerSocket listener = new ServerSocket();
    try {
      listener.setReuseAddress(true);
      listener.bind(at);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
    listeners.add(listener);
    Thread thread = Threads.daemon("waggle-greeter", () -> greet(listener));
    threads.add(thread);
    thread.start();
  }

  private void greet(ServerSocket listener) {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept();
          OutputStream out = client.getOutputStream()) {
        out.write(greeting.getBytes(US_ASCII));
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "cannot answer a reachability check: {0}", e.getMessage());
      }
    }
  }

  public String greeting() {
    return greeting;
  }

  /**
   * Checks that the joining machine sends the expected greeting at the address.
   *
   * @param at host and port
   * @param timeoutMillis how long the machine waits for the answer to its join
   * @throws RejectedException 400 for a wrong greeting or a refused connection. Anything else may
   *     be a lost packet or a busy machine: 503, so that it asks again
   */
  static void require(String at, String greeting, OptionalLong timeoutMillis) {
    long millis = Math.clamp(timeoutMillis.orElse(0) / 3, MIN_WAIT_MILLIS, MAX_WAIT_MILLIS);
    try {
      if (!sendsGreeting(at, greeting, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis))) {
        throw unreachable(at, "a different process answers at that address");
      }
    } catch (ConnectException | IllegalArgumentException e) {
      throw unreachable(at, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw RejectedException.unavailable(
          ("the managers get no answer from this node at %s (%s): if this lasts, open that"
                  + " port in the firewall, and check --advertise-addr")
              .formatted(at, e.getMessage()));
    }
  }

  private static boolean sendsGreeting(String at, String greeting, long deadline)
      throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(Addressing.socketAddress(at), millisUntil(deadline));
      InputStream in = socket.getInputStream();
      for (byte expected : greeting.getBytes(US_ASCII)) {
        socket.setSoTimeout(millisUntil(deadline));
        int received = in.read();
        if (received < 0) {
          throw new EOFException("the connection was closed");
        }
        if (received != expected) {
          return false;
        }
      }
      return true;
    }
  }

  /** Never returns zero, which disables a socket's timeout. */
  private static int millisUntil(long deadline) {
    return (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
  }

  private static RejectedException unreachable(String at, String why) {
    return RejectedException.badParameter(
        ("the managers cannot reach this node at %s (%s): set --advertise-addr to an address"
                + " of this machine, and open that port in the firewall")
            .formatted(at, why));
  }

  @Override
  public void close() {
    for (ServerSocket listener : listeners) {
      try {
        listener.close();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "cannot close a listener: {0}", e.getMessage());
      }
    }
    // The port is free only after its thread has returned from accept().
    threads.forEach(thread -> Threads.end(STOP_TIMEOUT, thread));
  }
}
