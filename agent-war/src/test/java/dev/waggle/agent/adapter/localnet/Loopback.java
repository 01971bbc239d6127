package dev.waggle.agent.adapter.localnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Sockets on this machine that act as tasks and clients, and are closed together. */
final class Loopback {
  static final String HERE = "127.0.0.1";
  static final int TIMEOUT_MILLIS = 30_000;

  private final List<Closeable> open = new ArrayList<>();

  ServerSocket listen(int port) throws IOException {
    ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    open.add(socket);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  Socket connect(int port) throws IOException {
    return track(new Socket(HERE, port));
  }

  Socket accept(ServerSocket task) throws IOException {
    return track(task.accept());
  }

  /** Asserts that a new connection to the port reaches this task. */
  void assertForwards(int port, ServerSocket task) throws IOException {
    connect(port).getOutputStream().write(7);
    assertThat(accept(task).getInputStream().read()).isEqualTo(7);
  }

  DatagramSocket udp() throws IOException {
    DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    open.add(socket);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  void close() {
    open.forEach(socket -> SelectorHandler.close(socket));
  }

  private Socket track(Socket socket) throws IOException {
    open.add(socket);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }
}
