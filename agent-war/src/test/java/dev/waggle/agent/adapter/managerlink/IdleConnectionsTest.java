package dev.waggle.agent.adapter.managerlink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IdleConnectionsTest {
  private static final NodeId NODE = new NodeId("n".repeat(25));
  private static final int BUDGET_MILLIS = 60_000;

  @Test
  void it_dials_again_after_each_refusal_and_call_until_the_manager_is_none() throws IOException {
    IdleConnections.Callee echo =
        (_, call) -> call.getInputStream().transferTo(call.getOutputStream());
    IdleConnections standby = new IdleConnections(Map.of((byte) 'e', echo));
    standby.dialAs(NODE, plain -> plain);
    try (ServerSocket manager = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      manager.setSoTimeout(BUDGET_MILLIS);
      standby.setManagers(List.of(new ManagerAddress(NODE, "127.0.0.1:" + manager.getLocalPort())));
      try (Socket older = answered(manager, 404, "");
          Socket unknown = answered(manager, 101, "?");
          Socket call = answered(manager, 101, "e!")) {
        assertThat(older.getInputStream().read()).isNegative();
        assertThat(unknown.getInputStream().read()).isNegative();
        assertThat(call.getInputStream().read()).isEqualTo('!');
        try (Socket waiting = answered(manager, 101, "")) {
          standby.dialAs(NODE, plain -> plain);
          assertThat(hasEnded(waiting)).as("made with the certificate before").isTrue();
        }
        call.getOutputStream().write('+');
        assertThat(call.getInputStream().read()).isEqualTo('+');
        answered(manager, 101, "").close();
        standby.setManagers(List.of());
        assertThat(call.getInputStream().read()).isNegative();
      }
    } finally {
      standby.setManagers(List.of());
    }
  }

  private static boolean hasEnded(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketException _) {
      return true;
    }
  }

  private static Socket answered(ServerSocket manager, int status, String then) throws IOException {
    Socket socket = manager.accept();
    socket.setSoTimeout(BUDGET_MILLIS);
    BufferedReader request =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    assertThat(request.lines().takeWhile(line -> !line.isEmpty()))
        .contains("GET /waggle/v1/agent/call?search=1 HTTP/1.1");
    socket
        .getOutputStream()
        .write(("HTTP/1.1 " + status + " So\r\n\r\n" + then).getBytes(StandardCharsets.US_ASCII));
    return socket;
  }
}
