package dev.waggle.manager.adapter.gate.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.image.ImageAdded;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class UploadHandlerTest implements NoImages {
  private static final String UPLOAD = Paths.IMAGE_UPLOAD + "?repository=app&config=c&size=1";
  private static final String ANNA = "O=cluster1,OU=swarm-client,CN=anna";

  private final TestCa ca = new TestCa();
  private final AtomicInteger reading = new AtomicInteger();
  private TestNode node;
  private InetSocketAddress clusterPort;

  private void open(Duration bodyTimeout) throws IOException {
    Duration minute = Duration.ofMinutes(1);
    node =
        new TestNode(
                "one",
                new GateLimits(
                    99, 99, 99, 99, minute, 1 << 20, bodyTimeout, 1 << 20, minute, minute, minute))
            .openLocal();
    node.gate.setImageSource(this);
    node.tls = Optional.of(ca.manager("node1"));
    node.clients.tls = node.tls;
    clusterPort = node.openCluster();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Override
  public ImageAdded upload(Upload upload, InputStream body, Progress progress) {
    reading.incrementAndGet();
    try {
      return new ImageAdded(
          upload.actor() + " of " + upload.stack().orElse("all"),
          body.transferTo(OutputStream.nullOutputStream()));
    } catch (IOException e) {
      throw new Refusal(500, e.getMessage());
    } finally {
      reading.decrementAndGet();
    }
  }

  @Test
  void a_body_beyond_the_gates_limit_streams_through_tls() throws IOException {
    open(Duration.ofMinutes(1));
    String part = "x".repeat(0x300000);
    try (Wire wire = Wire.tls(clusterPort, ca.context(ANNA))) {
      assertThat(wire.post(UPLOAD, part).text()).contains("client anna of all", ":3145728}");
      wire.request("POST", UPLOAD, "Transfer-Encoding: chunked")
          .send("300000\r\n" + part + "\r\n0\r\n\r\n");
      assertThat(wire.answer().text()).contains(":3145728}");
      assertThat(wire.post(Paths.IMAGE_UPLOAD + "?size=-1", "").status()).isEqualTo(400);
    }
  }

  @Test
  void a_key_uploads_for_its_stack_whatever_it_says() throws IOException {
    open(Duration.ofMinutes(1));
    try (Wire wire = Wire.tls(clusterPort, ca.context(ANNA.replace("anna", "ci")))) {
      assertThat(wire.get(Paths.IMAGE_UPLOAD).text()).contains("\"Stack\":\"shop\"");
      assertThat(wire.post(UPLOAD + "&stack=blog", "x").text()).contains(" of shop");
    }
  }

  @Test
  void a_stalled_upload_is_ended() throws IOException {
    open(Duration.ofMillis(200));
    try (Wire wire = node.connect()) {
      assertThat(wire.request("POST", UPLOAD, "Content-Length: 9").send("half").answer().text())
          .contains("has stalled");
    }
  }

  @Test
  void few_uploads_run_at_once_and_a_disconnect_ends_one() throws IOException {
    open(Duration.ofHours(1));
    List<Wire> slow = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      slow.add(node.connect().request("POST", UPLOAD, "Content-Length: 9").send("half"));
    }
    await().until(() -> reading.get() == 4);
    try (Wire wire = node.connect()) {
      assertThat(wire.post(UPLOAD, "").status()).isEqualTo(429);
      for (Wire one : slow) {
        one.close();
      }
      await().until(() -> reading.get() == 0 && wire.post(UPLOAD, "").status() == 200);
    }
  }
}
