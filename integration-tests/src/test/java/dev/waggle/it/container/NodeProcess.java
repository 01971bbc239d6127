package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.container.UnixHttp.Answer;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A node as people start it: {@code bin/waggle node} with the built directory. */
final class NodeProcess implements AutoCloseable {
  static final Path SCRIPT = Path.of(System.getProperty("waggle.root")).resolve("bin/waggle");

  /** Must be unique among tests: {@link SigkillProcessor} finds processes by host name. */
  private static final String NAME = "shared";

  /** The heap is small so that a test can request more data than fits. */
  private static final List<String> WITHOUT_ENGINE =
      List.of("--runtime", "process", "--hostname", NAME, "--heap", "192m");

  /** A generous timeout that only turns a hang into a failure. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final int MAX_OF_LOG = 50_000;

  private static final String INIT =
      "{\"ListenAddr\":\"0.0.0.0:2377\",\"AdvertiseAddr\":\"127.0.0.1\"}";

  private final Path dir;
  private final int clusterPort;
  private final Process process;

  private NodeProcess(
      Path dir,
      int clusterPort,
      List<String> more,
      Map<String, String> environment,
      List<String> wrapper)
      throws IOException {
    this.dir = dir;
    this.clusterPort = clusterPort;
    List<String> arguments =
        new ArrayList<>(
            List.of("node", "--data-dir", data().toString(), "--listen", clusterAddress()));
    arguments.addAll(more);
    ProcessBuilder builder =
        builder(arguments.toArray(String[]::new))
            .redirectErrorStream(true)
            .redirectOutput(console().toFile());
    builder.environment().putAll(environment);
    builder.command().addAll(0, wrapper);
    this.process = builder.start();
  }

  /** The script with these arguments and the environment that every node of the tests has. */
  static ProcessBuilder builder(String... arguments) {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("WAGGLE_"));
    builder.environment().put("WAGGLE_HOME", MicroNode.NODE_DIR.toString());
    return builder;
  }

  /** Starts a node in its own directory and waits until it answers. */
  static NodeProcess start() throws IOException {
    return started(WITHOUT_ENGINE, "");
  }

  /** Starts a node that uses the engine at this socket. */
  static NodeProcess beside(Path engine) throws IOException {
    return started(List.of("--engine", "unix://" + engine, "--hostname", "beside"), "");
  }

  /** Starts a node with these variables that leaves the host's network alone, even as root. */
  static NodeProcess withLocalNetworks(Path engine, Map<String, String> environment)
      throws IOException {
    return started(List.of("--engine", "unix://" + engine, "--networks", "local"), environment);
  }

  /** Starts a node with these JVM options appended to its own. */
  static NodeProcess withJavaOptions(String options) throws IOException {
    return started(List.of("--runtime", "process", "--hostname", "java"), options);
  }

  /** Starts a node with its metrics on this address. */
  static NodeProcess withMetrics(String address) throws IOException {
    return started(List.of("--runtime", "process", "--hostname", "seen", "--metrics", address), "");
  }

  /** Starts a node in its own network namespace, where it may publish ports. Needs root. */
  static NodeProcess isolated(String hostname) throws IOException {
    return started(
        List.of("--runtime", "process", "--hostname", hostname),
        "",
        "unshare",
        "--net",
        "sh",
        "-c",
        "ip link set lo up && exec \"$@\"",
        "sh");
  }

  private static NodeProcess started(List<String> more, String javaOptions, String... wrapper)
      throws IOException {
    return started(more, Map.of("WAGGLE_JAVA_OPTS", javaOptions), wrapper);
  }

  private static NodeProcess started(
      List<String> more, Map<String, String> environment, String... wrapper) throws IOException {
    NodeProcess node =
        new NodeProcess(
            Files.createTempDirectory("wgl"),
            FreePorts.inARow(2),
            more,
            environment,
            List.of(wrapper));
    boolean answers = false;
    try {
      await("answer of the node, see " + node.console())
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> !node.process.isAlive() || node.api().get("/_ping").status() == 200);
      assertThat(node.process.isAlive()).as(node.printed()).isTrue();
      answers = true;
      return node;
    } finally {
      if (!answers) {
        node.close();
      }
    }
  }

  Path data() {
    return dir.resolve("d");
  }

  /** Returns the file with the output of the script and the node. */
  Path console() {
    return dir.resolve("console");
  }

  String printed() {
    try {
      return Files.readString(console());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns diagnostics for a failure: the node's output, thread dump and log. */
  String evidence() {
    try {
      new ProcessBuilder("kill", "-QUIT", Long.toString(pid())).start().waitFor();
      Thread.sleep(1_000); // the threads are printed by the node itself
      String log = Files.readString(log(), StandardCharsets.ISO_8859_1);
      return printed() + log.substring(Math.max(0, log.length() - MAX_OF_LOG));
    } catch (IOException e) {
      return printed() + e;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return printed();
    }
  }

  private Path log() {
    return data().resolve("log/server.0.log");
  }

  /** The lines of stack traces in its log. */
  List<String> stackTraces() {
    Path log = log();
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      return Stream.concat(printed().lines(), lines).filter(l -> l.startsWith("\tat ")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path socket() {
    return data().resolve("waggle.sock");
  }

  UnixHttp api() {
    return new UnixHttp(socket());
  }

  int clusterPort() {
    return clusterPort;
  }

  String clusterAddress() {
    return "127.0.0.1:" + clusterPort;
  }

  /** Returns the node's pid. It is also the script's, which ends with {@code exec}. */
  long pid() {
    return process.pid();
  }

  /** Returns the swarm object. Initializes a swarm first if the node is in none. */
  JsonNode swarm() throws IOException {
    Answer answer = api().get("/swarm");
    if (answer.status() == 503) {
      init();
      answer = api().get("/swarm");
    }
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    return answer.json();
  }

  void init() throws IOException {
    Answer answer = api().post("/swarm/init", INIT);
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
  }

  void leave() throws IOException {
    Answer answer = api().post("/swarm/leave?force=1", "");
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
  }

  /** Stops the node by SIGTERM; its directory stays. */
  void stop() {
    process.destroy();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        String evidence = evidence();
        process.destroyForcibly().waitFor();
        throw new AssertionError("the node had to be killed: " + evidence);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    try {
      stop();
    } finally {
      Trees.delete(dir);
    }
  }
}
