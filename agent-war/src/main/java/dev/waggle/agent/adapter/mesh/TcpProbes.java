package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.PeerChecks.Check;
import dev.waggle.agent.core.network.NetworkFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Liveness probes of other machines' kernels, all at once: TCP connects that send no byte. */
public final class TcpProbes {
  private static final Duration TIMEOUT = Duration.ofMillis(900);

  private TcpProbes() {}

  /** Returns the probes whose connect was accepted or refused. Blocks for less than a second. */
  public static Set<Check> probe(List<Check> checks) {
    Set<Check> answered = new HashSet<>();
    List<SocketChannel> sockets = new ArrayList<>();
    try (Selector selector = Selector.open()) {
      try {
        for (Check check : checks) {
          SocketChannel socket = SocketChannel.open();
          sockets.add(socket);
          socket.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT, check);
          advance(socket, check, answered);
        }
        long end = System.nanoTime() + TIMEOUT.toNanos();
        for (long left = TIMEOUT.toMillis();
            left > 0
                && sockets.stream().anyMatch(SocketChannel::isOpen)
                && !Thread.currentThread().isInterrupted();
            left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
          selector.select(left);
          for (SelectionKey key : selector.selectedKeys()) {
            advance((SocketChannel) key.channel(), (Check) key.attachment(), answered);
          }
          selector.selectedKeys().clear();
        }
      } finally {
        for (SocketChannel socket : sockets) {
          socket.close();
        }
      }
    } catch (IOException e) {
      throw new NetworkFailure("cannot probe other machines: " + e.getMessage(), e);
    }
    return answered;
  }

  /** Starts or finishes the connect, and closes the socket once the result is known. */
  private static void advance(SocketChannel socket, Check check, Set<Check> answered)
      throws IOException {
    try {
      if (!(socket.isConnectionPending() ? socket.finishConnect() : begin(socket, check))) {
        return;
      }
      answered.add(check);
      socket.close();
    } catch (IOException | IllegalArgumentException e) {
      if (e instanceof ConnectException) {
        answered.add(check);
      }
      socket.close();
    }
  }

  private static boolean begin(SocketChannel socket, Check check) throws IOException {
    if (check.from().isPresent()) {
      socket.bind(new InetSocketAddress(check.from().get(), 0));
    }
    int colon = check.to().lastIndexOf(':');
    String host = check.to().substring(0, Math.max(0, colon));
    if (check.vxlanPort().isPresent()) {
      try (DatagramChannel datagram = DatagramChannel.open()) {
        datagram.configureBlocking(false);
        datagram.bind(new InetSocketAddress(check.from().orElseThrow(), 0));
        datagram.send(
            ByteBuffer.allocate(0), new InetSocketAddress(host, check.vxlanPort().getAsInt()));
      }
    }
    return socket.connect(
        new InetSocketAddress(host, Integer.parseInt(check.to().substring(colon + 1))));
  }
}
