package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that {@code bin/waggle} starts on the data directories that released versions left after a
 * clean stop, and compares its responses with those recorded from each version. The stored
 * certificates expire after 90 days and are then renewed.
 */
@Timeout(900)
class ReleasedDataIT {
  /** A generous timeout that only catches hangs. */
  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The address of the single managers. */
  private static final String ADDRESS = "10.91.0.1";

  /** Own network and PID namespaces: the stored ports must be free, and tasks end with the test. */
  private static final List<String> APART =
      List.of(
          "unshare",
          "--net",
          "--pid",
          "--fork",
          "--mount-proc",
          "--kill-child",
          "sh",
          "-c",
          "ip link set lo up; ip address add " + ADDRESS + " dev lo; \"$@\" & wait",
          "up");

  @TempDir private Path dir;
  private Process up;

  @AfterEach
  void end() throws InterruptedException {
    if (up != null) {
      up.destroyForcibly().waitFor();
    }
  }

  /**
   * @param stored when that version was stopped
   * @param networks whether it had networks and remote clients
   */
  @ParameterizedTest
  @CsvSource({
    "1c6774b, 2026-12-20T06:29:00Z, false",
    "3bd6566, 2026-12-26T01:48:30Z, true",
    "268f6a9, 2026-12-28T06:46:41Z, true",
    "1ff6247, 2026-12-31T11:23:27Z, true",
    "2d70465, 2027-01-02T18:22:21Z, true",
    "e96d416, 2027-01-04T18:17:34Z, true",
    "7423cb7, 2027-01-09T19:36:50Z, true"
  })
  void what_a_released_version_stored_is_all_there(String version, Instant stored, boolean networks)
      throws Exception {
    Hosts.assumePossible();
    unpack(version, "up.tar.gz", dir.resolve("waggle"));
    start("up");

    for (int node = 1; node <= 3; node++) {
      UnixHttp api = new UnixHttp(dir.resolve("waggle/up/" + node + "/waggle.sock"));
      assertAllThere(api, version, stored, networks);
      if (networks) {
        assertThat(timeless(answer(api, "/waggle/v1/clients")))
            .isEqualTo(timeless(stored(version, "clients")));
      }
      // A history that H2 cannot open would be set aside, and rebuilt from the log.
      assertThat(dir.resolve("waggle/up/" + node + "/history"))
          .isDirectoryNotContaining("glob:**.damaged-*");
    }
    // The third node is paused. Two services have an unmet constraint, except in the version
    // without networks, where "ported" only waited for ingress.
    Map<String, Integer> running = new TreeMap<>();
    stored(version, "services").forEach(one -> running.put(one.at("/Spec/Name").asText(), 0));
    running.putAll(Map.of("hello", 10, "web", 4, "all", 2, "ported", networks ? 0 : 1));
    running.replace("store_api", 2);
    awaitRunning(running);
    assertStacksAreKept(version, dir.resolve("waggle/up/1"));
  }

  /**
   * One manager whose engine is gone. That of 0.2 has an enlarged ingress, and standalone
   * containers with addresses from the leader. The other is a swarm that 0.6 has created, which has
   * format 2. {@code KeptBackupsTest} has their backups.
   */
  @ParameterizedTest
  @CsvSource({"268f6a9-format-4, 2026-12-28T07:44:58Z", "7423cb7-created, 2027-01-09T21:00:06Z"})
  void what_a_single_manager_stored_is_all_there(String version, Instant stored) throws Exception {
    Hosts.assumePossible();
    unpack(version, "node.tar.gz", dir);
    Path data = dir.resolve("waggle");
    start("node", "--data-dir", data.toString(), "--engine", "unix://" + dir.resolve("gone.sock"));

    UnixHttp api = new UnixHttp(data.resolve("waggle.sock"));
    assertAllThere(api, version, stored, true);
    assertThat(data.resolve("history")).isDirectoryNotContaining("glob:**.damaged-*");
  }

  /** The files are those of {@code KeptBackupsTest}. */
  @ParameterizedTest
  @ValueSource(strings = {"268f6a9", "1ff6247", "2d70465", "e96d416", "7423cb7"})
  void a_released_backup_is_restored_on_a_new_machine(String version) throws Exception {
    Hosts.assumePossible();
    Path backup = dir.resolve("swarm.bak");
    String kept = "/dev/waggle/manager/app/backup/" + version + ".backup";
    try (InputStream in = ReleasedDataIT.class.getResourceAsStream(kept)) {
      Files.copy(Objects.requireNonNull(in, kept), backup);
    }
    Path passphrase = Files.writeString(dir.resolve("passphrase"), "released data\n");
    Path data = dir.resolve("waggle");
    start("node", "--data-dir", data.toString(), "--runtime", "process");
    UnixHttp api = new UnixHttp(data.resolve("waggle.sock"));
    answer(api, "/info");

    ProcessBuilder restore =
        NodeProcess.builder(
            "restore",
            backup.toString(),
            "--passphrase-file=" + passphrase,
            "--advertise-addr=" + ADDRESS,
            "--data-dir=" + data);
    new Command(restore.command(), restore.environment()).run(TIMEOUT).required();

    for (String kind : List.of("services", "secrets", "configs", "networks")) {
      assertThat(comparableToBackup(answer(api, "/" + kind)))
          .as(kind)
          .isEqualTo(comparableToBackup(stored(version, kind)));
    }
    assertThat(specs(answer(api, "/nodes"))).containsAllEntriesOf(specs(stored(version, "nodes")));
    assertThat(api.send("POST", "/configs/create", "{\"Name\":\"new\",\"Data\":\"eA==\"}").status())
        .isEqualTo(201);
    assertStacksAreKept(version, data);
  }

  /**
   * Settings and stacks came with 0.3, pins by default with 0.4, stops with 0.5, --keep with 0.6.
   */
  private void assertStacksAreKept(String version, Path data) throws IOException {
    List<String> services = stored(version, "services").findValuesAsText("Name");
    UnixHttp api = new UnixHttp(data.resolve("waggle.sock"));
    if (services.contains("store_api")) {
      ObjectNode settings = (ObjectNode) stored(version, "settings");
      settings.putIfAbsent("Encrypt", BooleanNode.FALSE); // came with 0.5
      if (!settings.has("KeepLogs")) { // came with 0.6
        settings.put("KeepLogs", true).put("LogsMaxSize", 1 << 30);
        settings.put("LogsMaxAge", Duration.ofDays(7).toNanos());
      }
      assertThat(answer(api, "/waggle/v1/settings")).isEqualTo(settings);
      assertThat(answer(api, "/waggle/v1/stacks/store/revisions"))
          .isEqualTo(stored(version, "revisions"));
      plan("1ff6247", "store", data).required();
    }
    if (services.contains("desk_db")) {
      assertThat(answer(api, "/waggle/v1/stacks/desk/revisions"))
          .isEqualTo(stored(version, "desk-revisions"));
      Files.writeString(Files.createDirectory(dir.resolve("conf")).resolve("app.conf"), "two\n");
      // Its volume was pinned after the last deploy, so 0.4 plans this label, too.
      assertThat(plan("2d70465", "desk", data).output())
          .contains("~ service desk_db", "+ Labels.dev.waggle.volumes\n")
          .contains("1 to update, 2 services unchanged.", "No task starts or stops.");
    }
    if (services.contains("till_web")) {
      assertThat(answer(api, "/waggle/v1/stacks/till/revisions"))
          .isEqualTo(stored(version, "till-revisions"));
      assertThat(plan("e96d416", "till", data).output())
          .contains("~ service till_web\n      ~ State: stopped -> started\n\n")
          .contains("1 to update, 1 service unchanged.", "2 tasks would be pending");
    }
    if (services.contains("books_web")) {
      assertThat(answer(api, "/waggle/v1/stacks/books/revisions"))
          .isEqualTo(stored(version, "books-revisions"));
      // The revision has the variables, the secret and the profile that this directory lacks.
      plan("7423cb7", "books", data, "--keep").required();
    }
  }

  /** Plans the unchanged file with which that version has deployed the stack. */
  private Command.Answer plan(String version, String stack, Path data, String... options)
      throws IOException {
    Path file = dir.resolve(stack + ".yaml");
    try (InputStream in = resource(version, stack + ".yaml")) {
      Files.copy(in, file);
    }
    ProcessBuilder plan =
        NodeProcess.builder(
            "stack", "plan", "--exit-code", "--data-dir=" + data, "-c", file.toString(), stack);
    plan.command().addAll(List.of(options));
    plan.environment().put("RELEASE", "two");
    return new Command(plan.command(), plan.environment()).run(TIMEOUT);
  }

  private void assertAllThere(UnixHttp api, String version, Instant stored, boolean networks)
      throws IOException {
    for (String kind : List.of("services", "secrets", "configs", "swarm")) {
      assertThat(comparable(answer(api, "/" + kind), networks))
          .as(kind)
          .isEqualTo(comparable(stored(version, kind), networks));
    }
    if (networks) {
      assertThat(answer(api, "/networks")).isEqualTo(stored(version, "networks"));
    }
    assertThat(specs(answer(api, "/nodes"))).isEqualTo(specs(stored(version, "nodes")));
    assertThat(answer(api, "/waggle/v1/history?limit=1000&until=" + stored))
        .isEqualTo(stored(version, "history"));
  }

  private void unpack(String version, String archive, Path home) throws IOException {
    Path packed = dir.resolve(archive);
    try (InputStream in = resource(version, archive)) {
      Files.copy(in, packed, StandardCopyOption.REPLACE_EXISTING);
    }
    Files.createDirectories(home);
    Command.of("tar", "-xzf", packed.toString(), "-C", home.toString()).run().required();
  }

  private static InputStream resource(String version, String name) {
    String path = "/released/" + version + "/" + name;
    return Objects.requireNonNull(ReleasedDataIT.class.getResourceAsStream(path), path);
  }

  private void start(String... arguments) throws IOException {
    ProcessBuilder builder = NodeProcess.builder(arguments);
    builder.command().addAll(0, APART);
    builder.environment().put("XDG_STATE_HOME", dir.toString());
    builder.environment().put("WAGGLE_MOVED", "true");
    up = builder.redirectErrorStream(true).redirectOutput(console().toFile()).start();
  }

  private Path console() {
    return dir.resolve("console");
  }

  private JsonNode answer(UnixHttp api, String path) {
    return await(path + ", see " + console())
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> api.get(path), answer -> answer.status() == 200)
        .json();
  }

  private static JsonNode stored(String version, String kind) throws IOException {
    try (InputStream in = resource(version, kind + ".json")) {
      return JSON.readTree(in);
    }
  }

  /** Removes the fields that a manager updates at startup. Stored virtual IPs must not change. */
  private static JsonNode comparable(JsonNode answer, boolean networks) {
    Iterable<JsonNode> objects = answer.isArray() ? answer : List.of(answer);
    objects.forEach(object -> ((ObjectNode) object).remove(List.of("Version", "UpdatedAt")));
    if (!networks) {
      answer
          .findValues("Endpoint")
          .forEach(endpoint -> ((ObjectNode) endpoint).remove("VirtualIPs"));
    }
    return answer;
  }

  /** The backup of 0.5 was taken two seconds before the update of this service completed. */
  private static JsonNode comparableToBackup(JsonNode objects) {
    for (JsonNode object : objects) {
      if (object.at("/Spec/Name").asText().equals("till_web")) {
        ((ObjectNode) object).remove("UpdateStatus");
      }
    }
    return comparable(objects, true);
  }

  /** Ignores expiry, since the recorded client certificates will expire one day. */
  private static String timeless(JsonNode clients) {
    return clients.toString().replace("\"expired\"", "\"valid\"");
  }

  private static Map<String, JsonNode> specs(JsonNode nodes) {
    Map<String, JsonNode> specs = new TreeMap<>();
    nodes.forEach(node -> specs.put(node.path("ID").asText(), node.path("Spec")));
    return specs;
  }

  private void awaitRunning(Map<String, Integer> expected) {
    UnixHttp api = new UnixHttp(dir.resolve("waggle/up/1/waggle.sock"));
    await("running tasks, see " + console())
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> {
          Map<String, Integer> running = new TreeMap<>();
          api.get("/services?status=true")
              .json()
              .forEach(service ->
                  running.put(
                      service.at("/Spec/Name").asText(),
                      service.at("/ServiceStatus/RunningTasks").asInt()));
          assertThat(running).isEqualTo(expected);
        });
  }
}
