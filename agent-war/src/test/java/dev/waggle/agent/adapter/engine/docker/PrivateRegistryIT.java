package dev.waggle.agent.adapter.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.pull.SharedPulls;
import dev.waggle.agent.adapter.engine.docker.pull.WantedImage;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.policy.RegistryAccount;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.PullOrder;
import dev.waggle.testing.PrivateRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a node pulls a task's image from a registry that requires credentials. */
class PrivateRegistryIT {
  private static final Duration BUDGET = Duration.ofSeconds(120);
  private static final int PORT = 5000;
  private static final String REPOSITORY = "127.0.0.1:" + PORT + "/my__tools/panel--shell";
  private static final String IMAGE = REPOSITORY + ":1";

  private static Optional<LocalDockerd> dockerd = Optional.empty();
  private static Optional<PrivateRegistry> running = Optional.empty();
  private static Optional<DockerEngine> connected = Optional.empty();
  private static String digest = "";
  private static int number;

  private final DockerEngine engine = connected.orElseThrow();

  @BeforeAll
  static void start_an_engine_and_a_registry() throws Exception {
    Optional<String> missing = LocalDockerd.missing();
    assumeTrue(missing.isEmpty(), () -> "no Docker Engine can be started here: " + missing.get());
    assumeTrue(PrivateRegistry.isInstalled(), "docker-registry is not installed");
    LocalDockerd started = LocalDockerd.start();
    dockerd = Optional.of(started);
    connected = Optional.of(new DockerEngine(started.address(), started.directory()));
    running =
        Optional.of(
            PrivateRegistry.start(
                started.directory().resolve("registry"), PORT, started.intoItsNetwork()));
    try (DockerClient client = started.client()) {
      client.tagImageCmd(LocalDockerd.IMAGE, REPOSITORY, "1").exec();
      await().atMost(BUDGET).until(() -> push(IMAGE));
      digest = client.inspectImageCmd(IMAGE).exec().getRepoDigests().getFirst();
    }
  }

  private static boolean push(String image) throws IOException {
    try (DockerHttpClient http = clients().connection(Optional.empty());
        Response response =
            http.execute(
                Request.builder()
                    .method(Request.Method.POST)
                    .path("/images/" + image + "/push")
                    .putHeader("X-Registry-Auth", credentials().orElseThrow())
                    .build())) {
      return new String(response.getBody().readAllBytes(), UTF_8).contains("digest: sha256:");
    }
  }

  private static EngineClients clients() {
    return EngineClients.of(dockerd.orElseThrow().address(), dockerd.orElseThrow().directory());
  }

  private static void inItsNetwork(String script) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(dockerd.orElseThrow().intoItsNetwork());
    command.addAll(List.of("sh", "-ec", script, dockerd.orElseThrow().directory().toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  @AfterAll
  static void stop_them() throws Exception {
    if (connected.isPresent()) {
      connected.get().close();
    }
    if (running.isPresent()) {
      running.get().close();
    }
    if (dockerd.isPresent()) {
      dockerd.get().close();
    }
  }

  @BeforeEach
  @AfterEach
  void forget_the_image() throws IOException {
    try (DockerClient client = dockerd.orElseThrow().client()) {
      client
          .listContainersCmd()
          .withShowAll(true)
          .exec()
          .forEach(c -> client.removeContainerCmd(c.getId()).withForce(true).exec());
      for (String name : List.of(IMAGE, digest)) {
        try {
          client.removeImageCmd(name).exec();
        } catch (NotFoundException _) {
          continue; // never pulled, or already removed under its other name
        }
      }
    }
  }

  private static AssignedTask task(String image, Optional<String> credentials) {
    AssignedTask plain =
        TestTasks.assigned(
            ++number,
            TaskState.RUNNING,
            ContainerSpec.of(image).withCommand(List.of("sleep", "100")));
    return new AssignedTask(plain.task(), plain.serviceName(), plain.ports(), credentials);
  }

  private static Optional<String> credentials() {
    return Optional.of(running.orElseThrow().credentials(PrivateRegistry.PASSWORD));
  }

  private void assertRuns(String image, Optional<String> credentials) {
    AssignedTask task = task(image, credentials);
    engine.pull(task);
    engine.create(task);
    assertThat(engine.start(task).phase()).isEqualTo(Phase.RUNNING);
  }

  private void assertMissing(String image, Optional<String> credentials, String reason) {
    AssignedTask task = task(image, credentials);
    engine.pull(task);
    assertThatThrownBy(() -> engine.create(task))
        .isInstanceOfSatisfying(
            EngineFailure.class, failure -> assertThat(failure.isTemporary()).isFalse())
        .hasMessageStartingWith("No such image: " + image + ": the pull failed: ")
        .hasMessageContaining(reason);
  }

  @Test
  void credentials_of_the_service_open_the_registry() {
    assertRuns(IMAGE, credentials());
  }

  @Test
  void so_does_a_registry_secret() {
    byte[] file = (PrivateRegistry.USER + ":" + PrivateRegistry.PASSWORD + "\r\n").getBytes(UTF_8);
    assertRuns(IMAGE, Optional.of(RegistryAccount.of(Payload.of(file)).authFor(IMAGE)));
  }

  @Test
  void a_refused_login_is_followed_by_the_next() {
    AssignedTask task =
        task(IMAGE, Optional.of(running.orElseThrow().credentials("expired")))
            .withFallbackAuth(credentials());
    engine.pull(task);
    engine.create(task);
    assertThat(engine.start(task).phase()).isEqualTo(Phase.RUNNING);
  }

  /** The formats used by docker-py with a credential helper, and by scripts. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"Username\":\"%s\",\"Password\":\"%s\",\"ServerAddress\":\"127.0.0.1:5000\"}",
        "{\"username\":\"%s\",\"password\":\"%s\"}"
      })
  void so_do_credentials_in_other_forms(String form) {
    byte[] json = form.formatted(PrivateRegistry.USER, PrivateRegistry.PASSWORD).getBytes(UTF_8);
    assertRuns(IMAGE, Optional.of(Base64.getUrlEncoder().encodeToString(json)));
  }

  /** The connection that carries the layer goes dead for good, as behind a broken proxy. */
  @Test
  @Timeout(300)
  void a_pull_that_stalls_in_a_layer_succeeds_at_the_next_attempt() throws Exception {
    String large = REPOSITORY + ":large";
    inItsNetwork(
        "cd $0; head -c 3000000 /dev/urandom >blob; tar -c blob | docker -H unix://$0/docker.sock import - "
            + large);
    assertThat(push(large)).isTrue();
    inItsNetwork(
        """
        docker -H unix://$0/docker.sock rmi %s
        nft 'add table ip stall; add chain ip stall pick
          add rule ip stall pick tcp sport %d quota over 1 mbytes ct mark set 1
          add chain ip stall out { type filter hook output priority 0; }
          add rule ip stall out jump pick; add rule ip stall out ct mark 1 drop'
        """
            .formatted(large, PORT));
    BlockingQueue<Progress> reports = new LinkedBlockingQueue<>();
    try (DockerHttpClient http = clients().connection(Optional.empty());
        SharedPulls pulls = new SharedPulls(http, Duration.ofMillis(300))) {
      var pull =
          new FutureTask<>(
              () -> pulls.await(new WantedImage(large, credentials()), () -> false, reports::add));
      new Thread(pull).start();
      Progress report = reports.take();
      while (report.trouble().isEmpty() || !report.message().contains("0 of 1 layers")) {
        report = reports.take();
      }
      inItsNetwork("nft flush chain ip stall pick");
      assertThat(pull.get()).isEmpty();
      assertThat(new EngineQueries(http).hasImage(large)).isTrue();
    } finally {
      inItsNetwork("nft delete table ip stall");
    }
  }

  @Test
  void without_credentials_or_with_wrong_ones_there_is_no_image() {
    assertMissing(IMAGE, Optional.empty(), "no basic auth credentials");
    assertMissing(IMAGE, Optional.of(running.orElseThrow().credentials("wrong")), "unauthorized");
    assertMissing(IMAGE, Optional.of("not base64 of anything!"), "no basic auth credentials");
  }

  @Test
  void a_pull_ahead_fails_as_a_task_would_unless_the_image_is_here() {
    Consumer<List<String>> pull =
        logins ->
            engine
                .imageStore()
                .pullAhead(
                    new PullOrder(
                        "a.1", new ServiceId("s".repeat(25)), 1, IMAGE, logins, List.of()),
                    _ -> {});
    assertThatThrownBy(() -> pull.accept(List.of()))
        .isInstanceOf(EngineFailure.Fatal.class)
        .hasMessageStartingWith("No such image: " + IMAGE + ": the pull failed: ");

    pull.accept(credentials().stream().toList());
    pull.accept(List.of());

    assertRuns(IMAGE, Optional.empty());
  }

  @Test
  void a_digest_names_the_image_with_a_tag_or_without() {
    String hash = digest.substring(digest.indexOf('@'));
    assertRuns(digest, credentials());
    assertRuns(IMAGE + hash, credentials());
  }

  @Test
  void a_digest_that_the_registry_does_not_have_is_no_image() {
    assertMissing(REPOSITORY + "@sha256:" + "0".repeat(64), credentials(), "manifest unknown");
  }

  @Test
  void an_image_that_is_here_runs_while_the_registry_is_away() throws IOException {
    engine.pull(task(IMAGE, credentials()));
    running.orElseThrow().close();
    try {
      assertRuns(IMAGE, credentials());
      assertRuns(IMAGE, Optional.empty());
      assertMissing(REPOSITORY + ":2", credentials(), "connection refused");
    } finally {
      running.orElseThrow().launch();
    }
  }
}
