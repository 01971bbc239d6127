package dev.waggle.it.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.cli.Waggle;
import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.it.container.UnixHttp.Answer;
import dev.waggle.testing.Background;
import dev.waggle.testing.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code waggle import} from recorded Docker swarms into a real node, which is paused. */
@Timeout(600)
class ImportIT {
  private static final Path RECORDINGS =
      NodeProcess.SCRIPT.resolveSibling("../ear/cli/src/test/resources/dev/waggle/cli/migrate");
  private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

  private static NodeProcess node;

  @TempDir Path directory;

  private final List<String> sentToDocker = new CopyOnWriteArrayList<>();

  private record Ended(int status, String said) {}

  @BeforeAll
  static void starts_a_node() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "a network namespace needs root");
    node = NodeProcess.isolated("host1");
  }

  @AfterAll
  static void stops_it() {
    if (node != null) {
      node.close();
    }
  }

  @BeforeEach
  void creates_a_swarm_with_what_the_operator_brings() throws IOException {
    post(
        "/swarm/init",
        "{'ListenAddr':'0.0.0.0:2377','AdvertiseAddr':'127.0.0.1','Availability':'pause'}");
    post("/secrets/create", "{'Name':'token','Data':'eA=='}");
  }

  @AfterEach
  void docker_was_only_read() throws IOException {
    node.leave();
    assertThat(sentToDocker).isNotEmpty().allMatch(request -> request.startsWith("GET "));
  }

  @Test
  void a_saved_swarm_is_shown_created_without_tasks_and_started() throws Exception {
    String file = directory.resolve("swarm.json").toString();
    try (FakeNode docker = docker(28)) {
      assertThat(script("--from", "unix://" + docker.socket(), "--save", file).status()).isZero();
    }
    String data = "--data-dir=" + node.data();
    assertThat(script(data, "--from", file).said()).contains("Nothing was changed");
    assertThat(get("/configs")).isEmpty();

    Ended first = script(data, "--from", file, "--stopped", "--apply");
    assertThat(first.status()).as(first.said()).isZero();
    assertThat(get("/networks/double").at("/IPAM/Config")).hasSize(2);
    assertThat(run(node.socket(), "--from=" + file, "--stopped").status()).isZero();
    assertThat(services()).hasSize(10);
    assertThat(get("/tasks")).isEmpty();

    assertThat(run(node.socket(), "--start").said())
        .contains("until host1 has joined, is active", "Still stopped: 4 services");
    // Has the effect of the command that the plan tells the operator to run after copying data.
    JsonNode db = get("/services/shop_db");
    post(
        "/services/shop_db/update?version=" + db.at("/Version/Index"),
        db.get("Spec").toString().replace("dev.waggle.import.volumes", "dev.waggle.import.unused"));
    assertThat(script(data, "--start", "--apply", "migrate", "sweep", "once", "shop").status())
        .isZero();
    assertThat(run(node.socket(), "--from=" + file).said())
        .contains("Applied 0 changes", "waits for the new id of host2")
        .containsOnlyOnce(" service ")
        .doesNotContain("stopped");
    assertThat(services().values()).noneMatch(it -> it.get("Spec").toString().contains("waggle"));
    assertThat(get("/nodes/host1").at("/Spec/Labels/zone").asText()).isEqualTo("a");
    assertThat(get("/swarm").at("/Spec/Orchestration/TaskHistoryRetentionLimit").asInt())
        .isEqualTo(2);
  }

  @Test
  void a_pin_by_id_waits_for_its_machine_and_then_gets_the_new_id() throws Exception {
    Path file = directory.resolve("swarm.json");
    try (FakeNode docker = docker(28)) {
      run(node.socket(), "--from=unix://" + docker.socket(), "--save=" + file);
    }
    run(node.socket(), "--from=" + file, "--stopped");
    String constraint = "/Spec/TaskTemplate/Placement/Constraints/0";
    String id = get("/nodes/host1").get("ID").asText();
    assertThat(get("/services/pinned").at(constraint).asText())
        .startsWith("node.id==")
        .doesNotContain(id);

    // Now this node has the name of the pinned machine.
    Files.writeString(
        file, Files.readString(file).replace("host1", "host3").replace("host2", "host1"));

    assertThat(run(node.socket(), "--from=" + file, "--stopped").said())
        .contains("pin by the new id", id + " (host1 at 127.0.0.1)");
    assertThat(get("/services/pinned").at(constraint).asText()).isEqualTo("node.id==" + id);
    assertThat(run(node.socket(), "--from=" + file, "--stopped").said())
        .contains("Applied 0 changes");
  }

  /** Every write is carried out, and its answer is lost. */
  @Test
  void an_import_that_is_interrupted_after_each_write_ends_like_any_other() throws Exception {
    int runs = 0;
    try (FakeNode docker = docker(20);
        FakeNode lossy = new FakeNode(directory.resolve("waggle.sock"), ImportIT::forwardAndLose)) {
      String from = "--from=unix://" + docker.socket();
      while (run(lossy.socket(), from).said().contains("interrupted")) {
        assertThat(++runs).isLessThan(40);
      }
      assertThat(runs).isGreaterThan(15);
      assertComplete(from);
    }
  }

  @Test
  void two_imports_at_once_create_everything_once() throws Exception {
    try (FakeNode docker = docker(28)) {
      String from = "--from=unix://" + docker.socket();
      CompletableFuture<Ended> other = Background.supply(() -> run(node.socket(), from));
      assertThat(List.of(run(node.socket(), from), other.get()))
          .allSatisfy(ended -> assertThat(ended.status()).as(ended.said()).isZero());
      assertComplete(from);
    }
  }

  private static void assertComplete(String from) throws IOException {
    assertThat(run(node.socket(), from).said())
        .contains("Applied 0 changes", "Still stopped: 4 services")
        .doesNotContain("differs  service", "differs  network", "differs  config");
    Map<String, JsonNode> services = services();
    assertThat(services).hasSize(10);
    JsonNode web = services.get("shop_web");
    assertThat(web.at("/Spec/Mode/Replicated/Replicas").asInt()).isEqualTo(3);
    assertThat(web.at("/Spec/EndpointSpec").findValuesAsText("PublishedPort"))
        .containsExactly("8080");
    assertThat(web.at("/Endpoint/Ports").findValuesAsText("PublishedPort")).contains("30000");
    assertThat(services.get("private").at("/Spec").findValue("CredentialSpec").get("Config"))
        .isEqualTo(get("/configs/account").get("ID"));
    assertThat(get("/networks/front").toString())
        .contains("\"Ingress\":true", "10.90.0.0/22", "1400");
  }

  private FakeNode docker(int engine) throws IOException {
    JsonNode answers =
        new ObjectMapper().readTree(RECORDINGS.resolve("docker-" + engine + ".json").toFile());
    return new FakeNode(
        directory.resolve("docker"),
        request -> {
          sentToDocker.add(request);
          // The recorded swarms have no cluster volumes.
          return OK
              + (request.startsWith("GET /volumes ")
                  ? "{}"
                  : answers.get(request.split(" ", -1)[1]));
        });
  }

  private static String forwardAndLose(String request) {
    String[] words = request.split(" ", 3);
    try {
      String body = request.substring(request.indexOf("\r\n\r\n") + 4);
      Answer answer = node.api().send(words[0], words[1], body);
      return words[0].equals("GET") ? OK + answer.body() : "lost";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs the import with {@code --apply}, in this JVM. */
  private static Ended run(Path socket, String... more) {
    List<String> arguments = new ArrayList<>(List.of("import", "--data-dir=" + socket.getParent()));
    arguments.addAll(List.of(more));
    if (arguments.stream().noneMatch(word -> word.startsWith("--save"))) {
      arguments.add("--apply");
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    Caller caller =
        new Caller("", Map.of(), socket.getParent().toString(), socket.getParent(), "docker");
    Terminal terminal = new Terminal(System.in, out, out, false, false);
    Invocation call = new Invocation(Map.of(), arguments, caller, terminal);
    return new Ended(Waggle.run(call, command -> command), bytes.toString(UTF_8));
  }

  private static Ended script(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder builder = NodeProcess.builder("import").redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.waitFor(), said);
  }

  private static Map<String, JsonNode> services() throws IOException {
    Map<String, JsonNode> byName = new TreeMap<>();
    get("/services").forEach(service -> byName.put(service.at("/Spec/Name").asText(), service));
    return byName;
  }

  private static JsonNode get(String path) throws IOException {
    return node.api().get(path).json();
  }

  private static void post(String path, String json) throws IOException {
    Answer answer = node.api().post(path, json.replace('\'', '"'));
    assertThat(answer.status()).as(answer.body()).isBetween(200, 201);
  }
}
