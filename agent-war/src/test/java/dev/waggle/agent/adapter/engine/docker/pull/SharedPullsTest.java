package dev.waggle.agent.adapter.engine.docker.pull;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fakes the engine on a real socket, since cancelling a pull closes its connection. */
@Timeout(120)
class SharedPullsTest {
  private static final WantedImage WEB = new WantedImage("web:1", Optional.empty());
  private static final Duration NEVER = Duration.ofHours(1);
  private static final Duration SHORT = Duration.ofMillis(20);
  private static final String HEAD = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final String HALF =
      """
      {"status":"Pulling from web","id":"1"}
      {"status":"Already exists","id":"a"}
      {"status":"Downloading","id":"b","progressDetail":{"current":7000000,"total":9000000}}
      """;

  private static final Progress HALF_REPORT =
      new Progress("pulling the image: 1 of 2 layers complete, 7 MB downloaded", Optional.empty());

  private final List<Progress> reports = new CopyOnWriteArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private ServerSocketChannel engine;
  private DockerHttpClient http;

  @BeforeEach
  void listen(@TempDir Path directory) throws IOException {
    Path socket = directory.resolve("s");
    engine =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket));
    http = new ZerodepDockerHttpClient.Builder().dockerHost(URI.create("unix://" + socket)).build();
  }

  @AfterEach
  void close() throws IOException {
    http.close();
    engine.close();
  }

  private record Asked(SocketChannel channel, String head) {
    Asked send(String text) throws IOException {
      channel.write(UTF_8.encode(text));
      return this;
    }

    Asked lines(String lines) throws IOException {
      return send("%x\r\n%s\r\n".formatted(lines.length(), lines));
    }

    void awaitClosed() {
      try (channel) {
        assertThat(channel.read(ByteBuffer.allocate(1))).isNegative();
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("reset"); // closed with unread lines
      }
    }
  }

  private Asked asked() throws IOException {
    SocketChannel channel = engine.accept();
    StringBuilder head = new StringBuilder();
    ByteBuffer buffer = ByteBuffer.allocate(4_096);
    while (head.indexOf("\r\n\r\n") < 0 && channel.read(buffer.clear()) >= 0) {
      head.append(UTF_8.decode(buffer.flip()));
    }
    return new Asked(channel, head.toString());
  }

  /** Returns once the task waits. */
  private FutureTask<Optional<String>> task(SharedPulls pulls, WantedImage image, boolean isHere) {
    FutureTask<Optional<String>> task =
        new FutureTask<>(() -> pulls.await(image, () -> isHere, reports::add));
    Thread thread = new Thread(task);
    thread.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"Username\":\"u\",\"Password\":\"p\",\"ServerAddress\":\"r.example\"}",
        "{\"IdentityToken\":\"t\"}",
        "{\"username\":\"u\",\"password\":\"???>>>ü\"}"
      })
  void credentials_reach_the_engine_as_the_client_wrote_them(String json) throws Exception {
    byte[] bytes = json.getBytes(UTF_8);
    SharedPulls pulls = new SharedPulls(http, NEVER);
    for (Base64.Encoder form :
        List.of(Base64.getUrlEncoder(), Base64.getEncoder().withoutPadding())) {
      var task =
          task(pulls, new WantedImage("web:1", Optional.of(form.encodeToString(bytes))), false);
      Asked asked = asked().send(HEAD.replace("OK", "OK\r\nConnection: close")).lines("");
      assertThat(asked.head())
          .contains("X-Registry-Auth: " + Base64.getUrlEncoder().encodeToString(bytes) + "\r\n");
      assertThat(task.get()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"'{\"message\":\"denied\"}', denied", "denied, denied", "{denied, {denied"})
  void a_refusal_is_the_tasks_error_also_if_it_is_no_json(String body, String error)
      throws Exception {
    var task = task(new SharedPulls(http, NEVER), WEB, false);
    asked().send(HEAD.replace("200 OK", "403 Forbidden")).lines(body).lines("");
    assertThat(task.get()).contains(error);
  }

  @Test
  void tasks_share_a_pull_that_outlives_the_first_and_tells_all_its_error() throws Exception {
    SharedPulls pulls = new SharedPulls(http, NEVER);
    var first = task(pulls, WEB, false);
    var second = task(pulls, WEB, false);
    var third = task(pulls, WEB, false);
    Asked asked = asked().send(HEAD);
    first.cancel(true);
    asked.lines("{\"errorDetail\":{\"message\":\"no space left on device\"}}").lines("");
    assertThat(second.get()).contains("no space left on device");
    assertThat(third.get()).contains("no space left on device");
    engine.configureBlocking(false);
    assertThat(engine.accept()).as("a second request").isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_pull_that_no_task_waits_for_is_cancelled(boolean hasBegun) throws Exception {
    var task = task(new SharedPulls(http, SHORT, nanos::get), WEB, false);
    Asked asked = asked();
    if (hasBegun) {
      asked.send(HEAD).lines(HALF);
    }
    task.cancel(true);
    asked.awaitClosed();
  }

  @Test
  void a_stalled_pull_says_so_and_is_started_again() throws Exception {
    var task = task(new SharedPulls(http, SHORT, nanos::get), WEB, true);
    Asked first = asked().send(HEAD).lines(HALF);
    stallUntil(() -> reports.contains(HALF_REPORT), () -> !troubles().isEmpty());
    first.awaitClosed();
    assertThat(troubles().getFirst()).contains("has stalled");
    assertThat(task).as("the node's image is known to be outdated").isNotDone();
    asked().send(HEAD).lines("");
    assertThat(task.get()).isEmpty();
  }

  @Test
  void a_silent_registry_is_away_for_a_node_that_has_the_image() throws Exception {
    var task = task(new SharedPulls(http, SHORT, nanos::get), WEB, true);
    Asked asked = asked();
    stallUntil(() -> true, task::isDone);
    asked.awaitClosed();
    assertThat(task.get()).contains("the registry does not answer");
  }

  @Test
  void an_image_that_an_earlier_attempt_showed_to_be_outdated_is_not_used() throws Exception {
    var task = task(new SharedPulls(http, SHORT, nanos::get), WEB, true);
    asked().send(HEAD).lines(HALF);
    stallUntil(() -> reports.contains(HALF_REPORT), () -> !troubles().isEmpty());
    Asked silent = asked();
    nanos.addAndGet(SHORT.multipliedBy(25).toNanos());
    silent.awaitClosed();
    asked().send(HEAD).lines("");
    assertThat(task.get()).isEmpty();
  }

  @Test
  void a_task_that_comes_later_keeps_the_longer_limit() throws Exception {
    SharedPulls pulls = new SharedPulls(http, SHORT, nanos::get);
    var first = task(pulls, WEB, false);
    asked();
    stallUntil(() -> true, () -> !troubles().isEmpty());
    Asked second = asked();
    nanos.addAndGet(SHORT.multipliedBy(13).toNanos());
    reports.clear();
    var later = task(pulls, WEB, false);
    await().atMost(Duration.ofMinutes(1)).until(() -> !reports.isEmpty());
    second.send(HEAD).lines("");
    assertThat(first.get()).isEmpty();
    assertThat(later.get()).isEmpty();
  }

  /** Advances time by less than twice the first timeout, so the second attempt does not stall. */
  private void stallUntil(Callable<Boolean> begun, Callable<Boolean> noticed) {
    await().atMost(Duration.ofMinutes(1)).until(begun);
    nanos.addAndGet(SHORT.multipliedBy(13).toNanos());
    await().atMost(Duration.ofMinutes(1)).until(noticed);
  }

  private List<String> troubles() {
    return reports.stream().flatMap(report -> report.trouble().stream()).toList();
  }

  @Test
  void a_broken_connection_is_no_word_of_the_registry() throws Exception {
    var task = task(new SharedPulls(http, NEVER), WEB, true);
    asked().send(HEAD).lines(HALF).channel().close();
    assertThatThrownBy(task::get).hasRootCauseInstanceOf(IOException.class);
  }

  @Test
  void a_repeated_line_is_no_progress() throws IOException {
    var line = new ObjectMapper().readTree(HALF.lines().toList().get(2));
    Layers layers = new Layers("the registry");
    assertThat(layers.update(line)).isTrue();
    assertThat(layers.update(line)).isFalse();
  }
}
