package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.container.FakeEngine.FailureMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node whose engine fails: what it asks of it, what it says, and what it starts afterwards. */
@Timeout(600)
class EngineBreakerIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final long REST_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int REPLICAS = 8;

  /** The requests of one call that fails, with its retries. */
  private static final int ATTEMPTS = 3;

  private static final String SPEC =
      """
      {"Name":"%s","TaskTemplate":{"ContainerSpec":{"Image":"web"}},"Mode":{"Replicated":{"Replicas":%d}}}\
      """;

  private static Path dir;
  private static FakeEngine engine;
  private static NodeProcess node;

  @BeforeAll
  static void start() throws IOException {
    dir = Files.createTempDirectory("wge");
    engine = FakeEngine.at(dir.resolve("e.sock"));
    node = NodeProcess.beside(engine.socket());
    node.init();
    create("steady");
    try {
      awaitRunning("steady");
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(node.evidence(), e);
    }
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
    if (engine != null) {
      engine.close();
    }
    Trees.delete(dir);
  }

  private static void create(String service) throws IOException {
    assertThat(node.api().post("/services/create", SPEC.formatted(service, REPLICAS)).status())
        .isEqualTo(201);
  }

  private static ConditionFactory eventually(String what) {
    return await(what).atMost(TIMEOUT).pollInterval(Duration.ofMillis(200));
  }

  private static List<JsonNode> wanted(String service) throws IOException {
    JsonNode tasks =
        node.api().get("/tasks?filters={%22service%22:[%22" + service + "%22]}").json();
    return StreamSupport.stream(tasks.spliterator(), false)
        .filter(task -> task.path("DesiredState").asText().equals("running"))
        .toList();
  }

  /** The containers by task. */
  private static Map<String, String> awaitRunning(String service) {
    Map<String, String> containers = new TreeMap<>();
    eventually("all of " + service + " run")
        .untilAsserted(() -> {
          containers.clear();
          for (JsonNode task : wanted(service)) {
            assertThat(task.at("/Status/State").asText())
                .as(task.at("/Status").toString())
                .isEqualTo("running");
            containers.put(
                task.path("ID").asText(), task.at("/Status/ContainerStatus/ContainerID").asText());
          }
          assertThat(containers).hasSize(REPLICAS);
        });
    return containers;
  }

  /** Returns the node's status as {@code docker node inspect} shows it. */
  private static JsonNode status() throws IOException {
    String id = node.api().get("/nodes").json().path(0).path("ID").asText();
    return node.api().get("/nodes/" + id).json().path("Status");
  }

  private static void awaitTrouble(String reason) {
    eventually("the node says: " + reason)
        .untilAsserted(() -> {
          assertThat(status().path("State").asText()).isEqualTo("unknown");
          assertThat(status().path("Message").asText()).contains(reason);
        });
  }

  private static void awaitReady() {
    eventually("the node is ready again")
        .untilAsserted(() -> {
          assertThat(status().path("State").asText()).isEqualTo("ready");
          assertThat(status().path("Message").asText()).isEmpty();
        });
  }

  @Test
  void an_engine_that_fails_again_and_again_is_spared_and_then_tried_by_one_call_at_a_time()
      throws IOException {
    int before = engine.creations().size();
    engine.become(FailureMode.FAILING);
    create("late");
    awaitTrouble("the engine fails again and again: the engine does not answer");
    int opened = engine.creations().size();
    assertThat(opened - before).as("requests until it opened").isLessThan(3 * REPLICAS * ATTEMPTS);
    eventually("three trials").until(() -> engine.creations().size() >= opened + 3 * ATTEMPTS);
    List<Long> tries = engine.creations().subList(opened, opened + 3 * ATTEMPTS);
    for (int i = ATTEMPTS; i < tries.size(); i++) {
      assertThat(tries.get(i) - tries.get(i - ATTEMPTS))
          .as("between two trials")
          .isGreaterThan(REST_NANOS / 2);
    }
    assertThat(IntStream.range(1, tries.size()))
        .as("a retry does not wait for the breaker")
        .anyMatch(i -> tries.get(i) - tries.get(i - 1) < REST_NANOS / 2);
    assertThat(wanted("late"))
        .hasSize(REPLICAS)
        .allSatisfy(task ->
            assertThat(task.at("/Status/Err").asText()).contains("the engine does not answer"));

    engine.become(FailureMode.WELL);
    awaitRunning("late");
    awaitReady();
    assertNothingTwice();
    assertThat(node.api().send("DELETE", "/services/late", "").status()).isEqualTo(200);
    eventually("its containers are gone").until(() -> engine.containers().size() == REPLICAS);
  }

  @Test
  void no_other_call_reaches_the_engine_during_a_trial_call() throws IOException {
    engine.become(FailureMode.FAILING);
    create("waiting");
    awaitTrouble("the engine fails again and again");
    int opened = engine.creations().size();
    eventually("a trial call fails").until(() -> engine.creations().size() > opened);
    engine.become(FailureMode.STALLING);
    eventually("a trial call stalls").until(() -> engine.stalled() > 0);
    eventually("it stays the only one")
        .failFast(() -> assertThat(engine.stalled()).as("trial calls").isOne())
        .during(Duration.ofNanos(2 * REST_NANOS))
        .until(() -> status().path("State").asText().equals("unknown"));

    engine.stop();
    engine.become(FailureMode.WELL);
    engine.open();
    awaitRunning("waiting");
    awaitReady();
    assertNothingTwice();
    assertThat(node.api().send("DELETE", "/services/waiting", "").status()).isEqualTo(200);
    eventually("its containers are gone").until(() -> engine.containers().size() == REPLICAS);
  }

  @Test
  void the_pull_before_an_update_is_repeated_until_its_order_is_withdrawn() throws IOException {
    create("updated");
    Map<String, String> before = awaitRunning("updated");
    engine.become(FailureMode.NO_PULLS);
    long version = node.api().get("/services/updated").json().at("/Version/Index").asLong();
    String next = SPEC.formatted("updated", REPLICAS).replace("\"web\"", "\"web:2\"");
    assertThat(node.api().post("/services/updated/update?version=" + version, next).status())
        .isEqualTo(200);
    eventually("more pulls than the default of @Retry").until(() -> engine.brokenPulls() > 5);
    assertThat(awaitRunning("updated")).isEqualTo(before);

    assertThat(node.api().send("DELETE", "/services/updated", "").status()).isEqualTo(200);
    eventually("its containers are gone").until(() -> engine.containers().size() == REPLICAS);
    AtomicInteger seen = new AtomicInteger();
    eventually("the pulls end")
        .during(Duration.ofSeconds(3))
        .until(() -> seen.getAndSet(engine.brokenPulls()) == seen.get());
    engine.become(FailureMode.WELL);
  }

  private static void assertNothingTwice() {
    assertThat(engine.starts()).doesNotHaveDuplicates();
    assertThat(engine.containers().values())
        .extracting(made -> made.labels().get("com.docker.swarm.task.id"))
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "BROKEN, the store is damaged",
    "HANGING, the engine does not answer",
    "WELL, the engine does not answer"
  })
  void an_engine_that_answers_nothing_is_named_as_the_reason_and_nothing_is_touched(
      FailureMode mood, String reason) throws IOException {
    Map<String, String> before = awaitRunning("steady");
    int starts = engine.starts().size();
    if (mood == FailureMode.WELL) {
      engine.stop();
    }
    engine.become(mood);
    awaitTrouble(reason);
    engine.become(FailureMode.WELL);
    if (mood == FailureMode.WELL) {
      engine.open();
    }
    awaitReady();
    assertThat(awaitRunning("steady")).isEqualTo(before);
    assertThat(engine.starts()).hasSize(starts);
  }

  @Test
  void what_is_lost_while_the_engine_is_away_is_replaced_once() throws IOException {
    Map<String, String> before = awaitRunning("steady");
    engine.stop();
    awaitTrouble("the engine does not answer");
    Set<String> lost = new TreeSet<>(before.values().stream().limit(2).toList());
    lost.forEach(engine::lose);
    engine.open();
    eventually("nothing that is lost is wanted")
        .until(() ->
            wanted("steady").stream()
                .noneMatch(task ->
                    lost.contains(task.at("/Status/ContainerStatus/ContainerID").asText())));
    Map<String, String> after = awaitRunning("steady");
    assertThat(engine.containers().keySet()).containsExactlyInAnyOrderElementsOf(after.values());
    before.values().removeAll(lost);
    assertThat(after).containsAllEntriesOf(before);
    assertNothingTwice();
  }
}
