package dev.waggle.agent.app.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.TaskContainers;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.Threads;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the agent between a fake manager and a fake engine. */
@Timeout(120)
class ContainerCallsTest implements TaskContainers {
  private static final TaskRef OWN =
      new TaskRef(new NodeId("n".repeat(25)), new TaskId("t".repeat(25)));
  private static final String EXEC = "e".repeat(64);
  private static final String SECOND = "DELETE /containers/other HTTP/1.1\r\n\r\n";

  @AutoClose private final ServerSocket engines = listening();
  @AutoClose private final ServerSocket managers = listening();

  @AutoClose
  private final Socket call = new Socket(managers.getInetAddress(), managers.getLocalPort());

  private final Frames manager = new Frames(call);
  private Optional<TaskContainers> runtime = Optional.of(this);
  private final Thread agent = Threads.daemon("agent", this::answer);
  private volatile boolean connected;

  ContainerCallsTest() throws IOException {}

  private static ServerSocket listening() throws IOException {
    ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(60_000);
    return socket;
  }

  private void answer() {
    try (Socket own = managers.accept()) {
      new ContainerCalls(runtime).answer(OWN.node(), own);
    } catch (IOException _) {
      // This is the normal end of a call.
    }
  }

  @Override
  public Optional<String> containerOf(TaskRef task) {
    return Optional.of("own").filter(_ -> task.equals(OWN));
  }

  @Override
  public Optional<String> containerOfExec(String exec) {
    return Optional.of(exec.startsWith("e") ? "own" : "other");
  }

  @Override
  public ExecFrame.Ready apiVersions() {
    return new ExecFrame.Ready("", "1.41");
  }

  @Override
  public SocketChannel connect() throws IOException {
    connected = true;
    return SocketChannel.open(engines.getLocalSocketAddress());
  }

  @AfterEach
  void nothing_is_left_when_the_manager_has_hung_up() throws IOException {
    call.close();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            !agent.isAlive()
                && Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(it -> it.getName().startsWith("waggle-agent-call-")));
  }

  @ParameterizedTest
  @CsvSource({
    "x, INSPECT, e, 404",
    "t, REMOVE, e, 501",
    "t, EXEC_START, f, 404",
    "t, EXEC_START, e/, 404"
  })
  void other_containers_operations_and_execs_are_refused(
      String task, String operation, String exec, int status) throws IOException {
    open(new TaskId(task.repeat(25)), operation, exec.repeat(64));
    assertRefused(status);
  }

  @Test
  void plain_processes_are_refused() throws IOException {
    runtime = Optional.empty();
    open(OWN.task(), "INSPECT", EXEC);
    assertRefused(501);
  }

  @ParameterizedTest
  @CsvSource({
    "1.41/info?, a=b, tcp",
    "1.41, a HTTP/1.1, tcp",
    "1.41, a|b, tcp",
    "1.41, a=b, tcp|A: b"
  })
  void no_word_of_the_manager_leaves_its_place(String version, String query, String header)
      throws IOException {
    ask(
        "TOP",
        new ExecFrame.Head(
            Optional.of(version),
            query.replace('|', '\n'),
            Map.of("Upgrade", header.replace('|', '\n')),
            0,
            false));
    assertRefused(400);
  }

  @Test
  void the_agent_writes_the_request_and_its_chunks() throws IOException {
    ask(
        "COPY_IN",
        new ExecFrame.Head(
            Optional.of("1.41"),
            "path=%2F",
            Map.of("Content-Type", "a/b", "Content-Length", "1"),
            -1,
            false));
    sendAndEnd("", "eleven byte");
    sendAndEnd(SECOND);
    try (Socket engine = engine()) {
      assertThat(rest(engine))
          .isEqualTo(
              "PUT /v1.41/containers/own/archive?path=%2F HTTP/1.1\r\nHost: localhost\r\n"
                  + "Content-Type: a/b\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n"
                  + "b\r\neleven byte\r\n0\r\n\r\n");
    }
  }

  @Test
  void a_body_ends_where_it_was_said_to() throws IOException {
    ask("EXEC_START", upgrade());
    manager.write(ExecFrame.DATA.encode(("{}" + SECOND).getBytes(ISO_8859_1)));
    try (Socket engine = engine()) {
      assertThat(rest(engine))
          .startsWith("POST /exec/" + EXEC + "/start ")
          .doesNotContain("DELETE");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "EXEC_START, 101, true",
    "EXEC_START, 200, false",
    "ATTACH, 409, false",
    "LOGS, 200, false"
  })
  void input_passes_only_after_a_hijack_and_output_outlasts_it(
      String operation, int status, boolean passes) throws IOException {
    try (Socket engine = answered(operation, status)) {
      sendAndEnd(SECOND);
      assertThat(rest(engine)).endsWith(passes ? "{}" + SECOND : "{}");
      assertThat(manager.next(ExecFrame.DELIVERED)).isPresent();
      engine.getOutputStream().write('!');
    }
    assertThat(manager.next(ExecFrame.DATA).orElseThrow()).containsExactly('!');
    assertThat(manager.next(ExecFrame.DATA)).isEmpty();
  }

  @Test
  void a_call_ends_though_its_process_takes_no_input() throws IOException {
    try (Socket engine = answered("EXEC_START", 101)) {
      AtomicLong sent = new AtomicLong();
      Threads.daemon("flood", () -> flood(sent)).start();
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(300))
          .until(() -> sent.getAndSet(0) == 0);
      nothing_is_left_when_the_manager_has_hung_up();
      assertThat(rest(engine)).startsWith("POST ");
    }
  }

  private void flood(AtomicLong sent) {
    try {
      while (true) {
        manager.write(ExecFrame.DATA.encode(new byte[ExecFrame.MAX_BYTES]));
        sent.incrementAndGet();
      }
    } catch (IOException _) {
      // The test has hung up.
    }
  }

  private Socket answered(String operation, int status) throws IOException {
    ask(operation, upgrade());
    sendAndEnd("{}");
    Socket engine = engine();
    byte[] head = ("HTTP/1.1 " + status + " So\r\n\r\n").getBytes(ISO_8859_1);
    engine.getOutputStream().write(head);
    assertThat(manager.next(ExecFrame.DATA).orElseThrow()).isEqualTo(head);
    return engine;
  }

  private Socket engine() throws IOException {
    Socket engine = engines.accept();
    engine.setSoTimeout(60_000);
    return engine;
  }

  private static ExecFrame.Head upgrade() {
    return new ExecFrame.Head(Optional.empty(), "", Map.of("Upgrade", "tcp"), 2, false);
  }

  private void open(TaskId task, String operation, String exec) throws IOException {
    agent.start();
    manager.write(ExecFrame.OPEN, new ExecFrame.Open(task, operation, Optional.of(exec)));
  }

  private void ask(String operation, ExecFrame.Head head) throws IOException {
    open(OWN.task(), operation, EXEC);
    assertThat(manager.read(ExecFrame.READY, ExecFrame.Ready.class)).isEqualTo(apiVersions());
    manager.write(ExecFrame.HEAD, head);
  }

  private void sendAndEnd(String... parts) throws IOException {
    for (String part : parts) {
      manager.write(ExecFrame.DATA.encode(part.getBytes(ISO_8859_1)));
    }
    manager.write(ExecFrame.END.encodeEmpty());
  }

  private static String rest(Socket engine) throws IOException {
    return new String(engine.getInputStream().readAllBytes(), ISO_8859_1);
  }

  private void assertRefused(int status) throws IOException {
    assertThat(manager.read(ExecFrame.REFUSAL, ExecFrame.Refusal.class).status()).isEqualTo(status);
    assertThat(connected).isFalse();
  }
}
