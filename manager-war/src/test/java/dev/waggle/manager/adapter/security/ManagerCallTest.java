package dev.waggle.manager.adapter.security;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class ManagerCallTest {
  @Test
  void a_closed_port_is_reported_in_words() throws Exception {
    // Bound but not listening, so no other program can take the port.
    try (Socket closed = new Socket()) {
      closed.bind(new InetSocketAddress("127.0.0.1", 0));
      String address = "127.0.0.1:" + closed.getLocalPort();
      ManagerCall call = new ManagerCall(SSLContext.getDefault(), address, Duration.ofMinutes(1));

      assertThatIOException().isThrownBy(() -> call.get("/")).withMessage("cannot connect");
    }
  }
}
