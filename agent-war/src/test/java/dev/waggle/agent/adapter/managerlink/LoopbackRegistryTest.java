package dev.waggle.agent.adapter.managerlink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.managerlink.ImageManagers.Fault;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.image.Blob;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttpExchange;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plays the engine at a relay whose managers fail. */
@Timeout(60)
class LoopbackRegistryTest {
  private final ImageManagers managers = new ImageManagers();
  private final StoredImageName image = managers.add("app");
  private final byte[] layer = ImageManagers.layer("app");
  private ImageRelay relay = managers.client(Duration.ofMinutes(1)).open(image);
  private int port;

  LoopbackRegistryTest() throws IOException {}

  @AfterEach
  void close() {
    relay.close();
    managers.close();
  }

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN, 1 whole",
    "NO_COPY, 1 whole",
    "LOST, 1 whole",
    "OTHER_MANIFEST, 1 whole",
    "CUT, 1 rest"
  })
  void the_next_manager_goes_on(Fault fault, String request) throws Exception {
    managers.answer(fault, Fault.NONE);
    listen();

    assertThat(get(layer, login()).body()).isEqualTo(layer);
    assertThat(managers.layerRequests).contains(request);
    assertThat(relay.trouble()).isEmpty();
  }

  /** Repeats, because a slow machine may reach the short timeout before the layer begins. */
  @Test
  void the_next_manager_goes_on_after_silence() {
    managers.answer(Fault.FROZEN, Fault.NONE);
    await()
        .until(() -> {
          relay.close();
          relay = managers.client(Duration.ofSeconds(1)).open(image);
          listen();
          assertThat(get(layer, login()).body()).isEqualTo(layer);
          return managers.layerRequests.contains("1 rest");
        });
    assertThat(relay.trouble()).isEmpty();
  }

  @Test
  void a_manager_with_a_damaged_file_is_named_and_then_asked_last() throws Exception {
    managers.answer(Fault.DAMAGED, Fault.NONE);
    listen();

    assertThat(get(layer, login()).body()).isNotEqualTo(layer);
    assertThat(relay.trouble().orElseThrow()).contains("has a damaged copy");
    assertThat(get(layer, login()).body()).isEqualTo(layer);
  }

  @Test
  void a_layer_waits_for_space_and_for_a_holder() throws Exception {
    managers.freeBytes = DiskSpace.PULL_RESERVE_BYTES + layer.length;
    listen();
    managers.answer(Fault.UNKNOWN, Fault.NO_COPY);
    FutureTask<HttpAnswer> answer = new FutureTask<>(() -> get(layer, login()));
    new Thread(answer).start();

    await().until(() -> relay.trouble().orElse("").contains("disk space"));
    managers.freeBytes = Long.MAX_VALUE;
    await().until(() -> relay.trouble().orElse("").contains("has no copy"));
    managers.answer(Fault.UNKNOWN, Fault.NONE);

    assertThat(answer.get().body()).isEqualTo(layer);
    assertThat(relay.trouble()).isEmpty();
  }

  @Test
  void a_lost_image_ends_the_wait() {
    managers.answer(Fault.LOST, Fault.NO_COPY);
    assertThatThrownBy(this::listen).hasMessageContaining("is lost");
  }

  @Test
  void a_small_image_needs_little_space() {
    PullSpace space = new PullSpace(() -> 500_000_000);
    assertThat(space.admit("a", new Blob(ImageManagers.digest(layer), 2_000_000))).isTrue();
  }

  @Test
  void pulls_share_the_space() {
    PullSpace space = new PullSpace(() -> DiskSpace.PULL_RESERVE_BYTES + 30);
    Blob second = new Blob(ImageManagers.digest(new byte[0]), 10);
    assertThat(space.admit("a", new Blob(ImageManagers.digest(layer), 10))).isTrue();
    assertThat(space.admit("b", second)).isFalse();
    space.release("a");
    assertThat(space.admit("b", second)).isTrue();
  }

  @Test
  void the_engine_can_resume() throws Exception {
    listen();

    HttpAnswer rest = get(layer, login() + "\r\nRange: bytes=7-");

    assertThat(rest.status()).isEqualTo(206);
    assertThat(rest.body()).isEqualTo(Arrays.copyOfRange(layer, 7, layer.length));
    assertThat(relay.trouble()).isEmpty();
  }

  @Test
  void only_this_image_is_served_with_the_password_and_until_the_close() throws Exception {
    managers.add("other");
    listen();

    assertThat(get(layer, "Accept: */*").status()).isEqualTo(401);
    assertThat(get(layer, login() + "x").status()).isEqualTo(401);
    assertThat(get(ImageManagers.layer("other"), login()).status()).isEqualTo(404);
    assertThat(send("\026\003\001").status()).as("TLS").isEqualTo(400);
    assertThat(managers.layerRequests).isEmpty();
    relay.close();
    assertThatThrownBy(() -> get(layer, login())).isInstanceOf(IOException.class);
  }

  private void listen() throws InterruptedException {
    port = URI.create("//" + relay.awaitName()).getPort();
  }

  private String login() throws IOException {
    JsonNode auth = new ObjectMapper().readTree(RegistryAuth.decode(relay.registryAuth()));
    String login = auth.path("username").asText() + ":" + auth.path("password").asText();
    return "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(ISO_8859_1));
  }

  private HttpAnswer get(byte[] blob, String headers) throws IOException {
    return send(
        "GET /v2/waggle.invalid/blobs/%s HTTP/1.1\r\n%s\r\n\r\n"
            .formatted(ImageManagers.digest(blob), headers));
  }

  private HttpAnswer send(String request) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port);
        var answer =
            new LocalHttpExchange(socket.getInputStream(), Duration.ofMinutes(1), _ -> {})) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      return answer.answer();
    }
  }
}
