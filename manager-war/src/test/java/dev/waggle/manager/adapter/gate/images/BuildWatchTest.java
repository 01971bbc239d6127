package dev.waggle.manager.adapter.gate.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class BuildWatchTest implements NoImages {
  private static final long MB = 1_000_000;
  private static final String ENDED = "the build was ended";

  private final AtomicBoolean isCancelled = new AtomicBoolean();
  private volatile long free = 5_000 * MB;
  private TestNode node;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode().openLocal();
    node.gate.setImageSource(this);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({"/v1.41/build, 5000, 1000", "/grpc, 5000, 1000", "/v1.41/build, 600, 300"})
  void a_build_ends_before_it_fills_the_disk(String path, long freeMb, long leftMb)
      throws Exception {
    boolean isTunnel = path.equals("/grpc");
    free = freeMb * MB;
    node.engine.script((_, wire) -> {
      wire.send(
          isTunnel
              ? "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n"
              : "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
      isCancelled.set(wire.in.read() < 0);
      return false;
    });
    try (Wire wire = node.connect()) {
      wire.request(
          "POST", path, isTunnel ? "Connection: Upgrade\r\nUpgrade: h2c" : "Content-Length: 0");
      assertThat(wire.in.read()).isEqualTo('H');
      free = leftMb * MB;
      Thread.sleep(300);
      assertThat(askForImage()).contains("No such image");

      free--;

      assertThat(new String(wire.in.readAllBytes(), UTF_8).contains(ENDED)).isEqualTo(!isTunnel);
    }
    await().untilTrue(isCancelled);
    assertThat(askForImage()).contains(ENDED);
  }

  @Test
  void the_connection_of_a_finished_build_stays() throws Exception {
    node.engine.script((_, wire) -> {
      wire.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}");
      return true;
    });
    try (Wire wire = node.connect()) {
      wire.post("/build", "");
      free = 0;
      Thread.sleep(300);
      assertThat(wire.get("/images/json").status()).isEqualTo(200);
    }
  }

  private String askForImage() throws IOException {
    try (Wire wire = node.connect()) {
      return wire.post(Paths.IMAGES + "?source=built", "").text();
    }
  }

  @Override
  public OptionalLong freeBytes() {
    return OptionalLong.of(free);
  }
}
