package dev.waggle.manager.adapter.gate.agents;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.FakeEngine;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.node.Threads;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A manager's gate between a client and the fake agent of a task's node. */
@Timeout(120)
class ContainerStreamTest {
  private static final String WEB = "/containers/web.1." + id("t");
  private static final String EXEC = "e".repeat(64);
  private static final String UPGRADED =
      "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
  private static final ClusterState STATE =
      clusterWith(
          service("web"),
          node("w"),
          node("off").down(),
          in("abcdef01", task("web", 1).named("t").on("w").build()),
          in("abcdef02", task("web", 2).named("u").on("off").build()));

  private final TestCa ca = new TestCa();
  @AutoClose private TestNode manager;
  @AutoClose private Wire client;
  private InetSocketAddress clusterPort;

  private static Clusters.Part in(String container, Task task) {
    return () ->
        Stream.of(
            task.withStatus(
                task.status().withContainerStatus(new ContainerStatus(container.repeat(8), 1, 0))));
  }

  @BeforeEach
  void open() throws IOException {
    open(TestNode.LONG_TIMEOUTS);
  }

  private void open(GateLimits limits) throws IOException {
    manager = new TestNode("m", limits);
    manager.tls = Optional.of(ca.manager("m"));
    manager.gate.setStateSource(() -> Optional.of(STATE));
    manager.engine.script((_, wire) -> {
      wire.send("HTTP/1.1 404 No\r\nContent-Length: 3\r\n\r\nown");
      return true;
    });
    clusterPort = manager.openLocal().openCluster();
    client = manager.connect();
  }

  private CalledAgent standby() throws IOException {
    Wire agent = Wire.tls(clusterPort, ca.worker(id("w")));
    assertThat(agent.get(Paths.CALL + "?search=1").status()).isEqualTo(101);
    return new CalledAgent(agent);
  }

  private CalledAgent attached() throws IOException {
    CalledAgent agent = standby();
    client.request("POST", WEB + "/attach", "Connection: Upgrade", "Upgrade: tcp");
    agent.answer(UPGRADED + "$");
    assertThat(client.answer().status()).isEqualTo(101);
    assertThat(client.in.read()).isEqualTo('$');
    return agent;
  }

  @Test
  void name_id_and_prefix_lead_to_the_node_and_each_answer_ends_its_call() throws IOException {
    for (String path :
        List.of(WEB, "/containers/" + "abcdef01".repeat(8), "/containers/abcdef01")) {
      try (CalledAgent agent = standby()) {
        client.request("HEAD", path + "/archive");
        agent.answer("HTTP/1.1 200 OK\r\nX-Docker-Container-Path-Stat: e30=\r\n\r\n");
        assertThat(Answer.readHead(client.in).header("X-Docker-Container-Path-Stat"))
            .isEqualTo("e30=");
        agent.assertHungUp();
      }
    }
  }

  @Test
  void all_else_stays_with_this_hosts_engine() throws IOException {
    for (String other :
        List.of(
            "json",
            "abcde/json",
            id("t") + "/json",
            "db.1." + id("t") + "/json",
            "abcdef01/export")) {
      assertThat(client.get("/containers/" + other).text()).as(other).isEqualTo("own");
    }
    assertThat(client.get("/exec/" + EXEC + "/json").text()).isEqualTo("own");
    assertThat(client.post(WEB + "/stop", "").text()).isEqualTo("own");
    manager.engine.script(FakeEngine::describe);
    assertThat(client.post(WEB + "/exec", "{}").text()).contains("POST " + WEB + "/exec", "body 2");
  }

  @Test
  void a_worker_may_not_ask() throws IOException {
    try (Wire worker = Wire.tls(clusterPort, ca.worker(id("w")))) {
      assertThat(worker.get(WEB + "/json").status()).isEqualTo(403);
    }
  }

  @ParameterizedTest
  @CsvSource({"1.24, 1.30", "1.35, 1.35", "1.50, 1.40"})
  void the_request_is_fitted_to_the_engine_of_that_node(String asked, String sent)
      throws IOException {
    try (CalledAgent agent = standby()) {
      client.request("GET", "/v" + asked + WEB + "/top?ps_args=a%20b", "Cookie: mine");
      agent.opened();
      assertThat(agent.ready())
          .isEqualTo(new ExecFrame.Head(Optional.of(sent), "ps_args=a%20b", Map.of(), 0, false));
    }
  }

  @Test
  void the_id_of_an_exec_leads_to_its_node_through_another_manager() throws IOException {
    String id;
    try (CalledAgent agent = standby()) {
      client.request("POST", WEB + "/exec");
      agent.answer("HTTP/1.1 201 So\r\nContent-Length: 73\r\n\r\n{\"Id\":\"" + EXEC + "\"}");
      id = JsonTree.text(JsonTree.parse(client.answer().body()), "Id");
    }
    replaceManager(TestNode.LONG_TIMEOUTS);
    try (CalledAgent agent = standby()) {
      client.request("POST", "/exec/" + id + "/start", "Content-Length: 2").send("{}");
      assertThat(agent.opened())
          .isEqualTo(new ExecFrame.Open(taskId("t"), "EXEC_START", Optional.of(EXEC)));
      assertThat(agent.ready().length()).isEqualTo(2);
      assertThat(agent.next(ExecFrame.DATA)).isEqualTo("{}");
      agent.send("HTTP/1.1 200 OK\r\n\r\nwithout an upgrade");
      agent.end();
      assertThat(client.answer().text()).isEqualTo("without an upgrade");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 200", "false, 503"})
  void only_an_exec_whose_stream_came_to_its_end_has_an_exit_code(boolean whole, int status)
      throws IOException {
    String exec = "/exec/" + new ExecId(EXEC, taskId("t")).text();
    try (CalledAgent agent = standby()) {
      client.request("POST", exec + "/start", "Connection: Upgrade", "Upgrade: tcp");
      agent.answer(UPGRADED);
      assertThat(client.answer().status()).isEqualTo(101);
      if (whole) {
        agent.end();
        agent.assertHungUp();
      }
    }
    assertThat(client.in.read()).isNegative();
    try (CalledAgent agent = standby();
        Wire again = manager.connect()) {
      again.request("GET", exec + "/json");
      if (whole) {
        agent.answer("HTTP/1.1 200 OK\r\nContent-Length: 14\r\n\r\n{\"ExitCode\":0}");
      }
      assertAnswer(again.answer(), status, whole ? "ExitCode" : "may be cut short");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, nobody, 200", "true, node, 502", "true, client, 502", "false, node, 200"})
  void only_a_run_whose_stream_came_to_its_end_has_an_exit_code(
      boolean oneOff, String lost, int status) throws IOException {
    var web = service("web").build();
    ClusterState run =
        clusterWith(
            () ->
                Stream.of(
                    web,
                    TaskFactory.retainedSpec(web).withServiceLabels(Map.of(OneOff.SERVICE, "app"))),
            node("w"),
            in("abcdef01", task("web", 1).named("t").on("w").build()));
    manager.gate.setStateSource(() -> Optional.of(oneOff ? run : STATE));
    try (CalledAgent agent = attached()) {
      if (lost.equals("client")) {
        client.send("in").close();
        agent.next(ExecFrame.DATA);
        agent.next(ExecFrame.END);
      }
      if (!lost.equals("node")) {
        agent.end();
        agent.assertHungUp();
      }
    }
    if (lost.equals("node")) {
      assertThat(client.in.read()).isNegative();
    }
    try (CalledAgent agent = standby();
        Wire again = manager.connect()) {
      again.request("GET", WEB + "/json");
      if (status == 200) {
        agent.answer("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
      }
      assertThat(again.answer().status()).isEqualTo(status);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "kill, 307, 502",
    "kill, 101, 502",
    "attach, 101, 502",
    "exec, 201, 502",
    "kill, 409, 409"
  })
  void a_node_cannot_lead_the_client_elsewhere(String action, int said, int passed)
      throws IOException {
    String body = "{\"Id\":\"" + new ExecId(EXEC, taskId("u")).text() + "\"}";
    try (CalledAgent agent = standby()) {
      client.request("POST", WEB + "/" + action);
      agent.answer(
          "HTTP/1.1 %d So\r\nLocation: /info\r\n%s: n\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(said, Headers.MISSING_NETWORK, body.length(), body));
      assertThat(client.answer().status()).isEqualTo(passed);
    }
  }

  @Test
  void without_word_from_the_own_engine_a_short_prefix_may_be_one_of_its_names()
      throws IOException {
    manager.engine.script((_, _) -> false);
    assertAnswer(client.get("/containers/abcdef02/top"), 502, "the engine");
    assertAnswer(client.get("/containers/abcdef02abcd/top"), 503, "is down");
  }

  private void replaceManager(GateLimits limits) throws IOException {
    client.close();
    manager.close();
    open(limits);
  }

  @Test
  void output_goes_on_after_the_input_has_ended_until_the_client_leaves() throws IOException {
    try (CalledAgent agent = attached()) {
      client.send("in").halfClose();
      assertThat(agent.next(ExecFrame.DATA)).isEqualTo("in");
      agent.next(ExecFrame.END);
      assertThat(agent.wire().in.readNBytes(ExecFrame.HEADER_BYTES))
          .isEqualTo(ExecFrame.ALIVE.encodeEmpty());
      agent.send("!");
      assertThat(client.in.read()).isEqualTo('!');
      agent.wire().out.write(ExecFrame.DELIVERED.encodeEmpty());
      client.close();
      agent.assertHungUp();
    }
  }

  @Test
  void the_call_of_a_client_that_has_left_lasts_until_its_input_is_delivered() throws IOException {
    try (CalledAgent agent = attached()) {
      client.send("in").close();
      assertThat(agent.next(ExecFrame.DATA)).isEqualTo("in");
      agent.next(ExecFrame.END);
      int threeSigns = 3 * ExecFrame.HEADER_BYTES;
      assertThat(agent.wire().in.readNBytes(threeSigns)).hasSize(threeSigns);
      agent.wire().out.write(ExecFrame.DELIVERED.encodeEmpty());
      agent.assertHungUp();
    }
  }

  @Test
  void a_client_that_does_not_read_holds_the_node_up_and_loses_nothing() throws IOException {
    int frames = 300;
    String text = "x".repeat(ExecFrame.MAX_BYTES);
    try (CalledAgent agent = attached()) {
      AtomicInteger sent = new AtomicInteger();
      Threads.daemon(
              "agent",
              new FutureTask<>(() -> {
                while (sent.getAndIncrement() < frames) {
                  agent.send(text);
                }
                agent.end();
                return true;
              }))
          .start();
      AtomicInteger seen = new AtomicInteger(-1);
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(500))
          .until(() -> seen.getAndSet(sent.get()) == sent.get());
      assertThat(sent).hasValueLessThan(frames / 2);
      assertThat(client.in.transferTo(OutputStream.nullOutputStream()))
          .isEqualTo((long) frames * text.length());
    }
  }

  @Test
  void an_answer_that_breaks_off_does_not_look_whole() throws IOException {
    try (CalledAgent agent = standby()) {
      client.request("GET", WEB + "/archive");
      agent.answer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n");
      agent.end();
      assertThatThrownBy(client::answer).isInstanceOf(EOFException.class);
    }
  }

  @Test
  void the_client_is_told_why_a_container_is_not_reached() throws IOException {
    assertAnswer(client.get("/containers/abcdef/top"), 400, "multiple IDs");
    assertAnswer(client.get("/containers/abcdef02/top"), 503, "node off, which is down");
    assertAnswer(client.get(WEB + "/top"), 503, "is not connected to this manager");
    try (CalledAgent older = standby()) {
      client.request("GET", WEB + "/top");
      older.opened();
    }
    try (CalledAgent again = standby()) {
      again.opened();
    }
    assertAnswer(client.answer(), 503, "has closed the connection");
    try (CalledAgent agent = standby()) {
      client.request("GET", WEB + "/top");
      agent.opened();
      agent.say(ExecFrame.REFUSAL, new ExecFrame.Refusal(501, "will not"));
      assertAnswer(client.answer(), 501, "node w, which will not");
    }
    try (CalledAgent agent = standby()) {
      client.request("GET", WEB + "/top?" + "a".repeat(70_000));
      agent.opened();
      agent.say(ExecFrame.READY, new ExecFrame.Ready("", ""));
      assertAnswer(client.answer(), 414, "64 KB");
    }
    try (CalledAgent agent = standby()) {
      client.request("GET", WEB + "/top");
      agent.opened();
      agent.send("too early");
      assertAnswer(client.answer(), 502, "sent a malformed frame");
    }
  }

  @Test
  void a_frozen_node_is_given_up_and_never_gets_the_request() throws IOException {
    replaceManager(TestNode.SHORT);
    try (CalledAgent frozen =
            await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(this::standby, _ -> true);
        Wire fresh = manager.connect()) {
      assertAnswer(fresh.post(WEB + "/kill?signal=HUP", ""), 503, "has not answered for 1 s");
      assertThat(frozen.wire().in.readAllBytes())
          .asString(StandardCharsets.UTF_8)
          .doesNotContain("HUP");
    }
  }

  private static void assertAnswer(Answer answer, int status, String words) {
    assertThat(answer.text()).contains(words);
    assertThat(answer.status()).isEqualTo(status);
  }
}
