package dev.waggle.manager.app.console;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.model.object.ConsoleRole.ADMINISTRATOR;
import static dev.waggle.model.object.ConsoleRole.VIEWER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.logs.LogQuery;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.ViewAnswer;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryTail;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a session that exhausts its quotas leaves capacity for other callers. */
@Timeout(120)
class SessionSharesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int MEGABYTE = 1 << 20;
  private static final String LARGE = "x".repeat(200_000);
  private static final String PLAN = "/waggle/v1/plan";
  private static final String STREAM = "Accept: text/event-stream";

  /** Room for two bodies of a megabyte, and for 200 connections and readers of logs. */
  private static final GateLimits LIMITS =
      new GateLimits(
          800,
          200,
          200,
          100,
          MINUTE,
          MEGABYTE,
          MINUTE,
          2 * MEGABYTE,
          TestNode.LONG_TIMEOUTS.leaderWait(),
          MINUTE,
          MINUTE);

  @TempDir private Path dir;
  private final TestCa ca = new TestCa();
  private final List<Wire> held = new ArrayList<>();
  private ConsoleManager manager;
  private InetSocketAddress clusterPort;

  @BeforeEach
  void open() throws IOException {
    manager =
        new ConsoleManager(
            Clusters.clusterWith(Clusters.cluster()),
            new ConsoleOptions(Optional.empty(), Optional.empty()),
            dir,
            LIMITS);
    manager.node.tls = Optional.of(ca.manager("node1"));
    clusterPort = manager.node.openLocal().openCluster();
  }

  @AfterEach
  void close() throws IOException {
    for (Wire wire : held) {
      wire.close();
    }
    manager.close();
  }

  private Wire hold(Wire wire) {
    held.add(wire);
    return wire;
  }

  /** Sends headers with "Expect: 100-continue" and returns the response status. */
  private int announce(ConsoleManager.Browser by, int bytes) throws IOException {
    String[] headers = by.with("Content-Length: " + bytes, "Expect: 100-continue");
    return Answer.readHead(hold(manager.connect()).request("POST", PLAN, headers).in).status();
  }

  private int post(ConsoleManager.Browser by) throws IOException {
    try (Wire wire = manager.connect()) {
      return wire.post(PLAN, LARGE, by.with()).status();
    }
  }

  private int postOnSocket() throws IOException {
    try (Wire wire = manager.node.connect()) {
      return wire.post("/configs/create", LARGE).status();
    }
  }

  @Test
  void a_body_that_is_only_announced_takes_nothing() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(ADMINISTRATOR);
    for (int i = 0; i < 3; i++) {
      assertThat(announce(anna, MEGABYTE)).isEqualTo(100);
    }
    assertThat(postOnSocket()).isEqualTo(200);
    assertThat(post(anna)).isEqualTo(200);
  }

  @Test
  void only_an_administrator_sends_large_bodies() throws IOException {
    assertThat(announce(manager.signIn(VIEWER), MEGABYTE)).isEqualTo(413);
  }

  @Test
  void unfinished_bodies_use_up_only_their_sessions_share_also_at_the_leader() throws IOException {
    ConsoleManager.Browser vera = manager.signIn(VIEWER);
    String forwarded = Headers.FORWARDED_FOR + ": person anna viewer " + vera.id() + " h stored";
    for (int i = 0; i < 10; i++) {
      hold(Wire.tls(clusterPort, ca.manager("node2")))
          .request("POST", PLAN, forwarded, "Content-Length: " + (LARGE.length() + 1))
          .send(LARGE);
    }
    Eventually.holds(() -> post(vera) == 503);

    assertThat(postOnSocket()).isEqualTo(200);
    assertThat(post(manager.signIn(ADMINISTRATOR))).isEqualTo(200);
    assertThat(post(manager.signIn(VIEWER))).isEqualTo(200);
  }

  /** Opens streams until one is refused, and returns how many succeeded. */
  private int streams(ConsoleManager.Browser by, String target) throws IOException {
    for (int count = 0; ; count++) {
      Wire wire = manager.connect().request("GET", target, by.with(STREAM));
      int status = Answer.readHead(wire.in).status();
      if (status != 200) {
        assertThat(status).isEqualTo(503);
        wire.close();
        return count;
      }
      hold(wire);
    }
  }

  private int streamOnSocket(String target) throws IOException {
    return Answer.readHead(hold(manager.node.connect()).request("GET", target, STREAM).in).status();
  }

  private void assertShare(String target, int share) throws IOException {
    ConsoleManager.Browser vera = manager.signIn(VIEWER);
    assertThat(streams(vera, target)).isEqualTo(share);
    held.getFirst().close();
    Eventually.holds(() -> streams(vera, target) == 1);

    assertThat(streams(manager.signIn(VIEWER), target)).isEqualTo(share);
    assertThat(streamOnSocket(target)).isEqualTo(200);
  }

  @Test
  void viewers_leave_streams_of_views_to_the_others() throws IOException {
    Views views = new Views(manager.state, RuntimeFacts.NONE);
    ViewSource.Moment moment =
        new ViewSource.Moment() {
          @Override
          public ViewAnswer answer(ViewQuery query) {
            return views.answer(query);
          }

          @Override
          public ServiceReport explain(String service) {
            return views.explain(service);
          }

          @Override
          public RebalanceReport rebalance() {
            return views.rebalance();
          }
        };
    manager.node.gate.setViewSource(() -> moment, MINUTE);
    String nodes = "/waggle/v1/view/nodes";

    assertShare(nodes, 25);
    assertThat(streams(manager.signIn(VIEWER), nodes)).isEqualTo(25);
    assertThat(streams(manager.signIn(VIEWER), nodes)).isZero();
    assertThat(streams(manager.signIn(ADMINISTRATOR), nodes)).isEqualTo(13);
  }

  @Test
  void administrators_together_leave_streams_of_the_history_to_the_socket() throws IOException {
    HistoryTail.Rows none =
        new HistoryTail.Rows(List.of(), HistoryCursor.parse("1-abc.7.2").orElseThrow(), true);
    manager.node.history = (_, answer) -> answer.accept(none);
    String history = "/waggle/v1/events";
    List<Integer> got = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      got.add(streams(manager.signIn(ADMINISTRATOR), history));
    }

    assertThat(got).containsExactly(25, 25, 25, 13, 0);
    assertThat(streamOnSocket(history)).isEqualTo(200);
  }

  @Test
  void viewers_leave_connections_to_administrators() throws IOException {
    ConsoleManager.Browser vera = manager.signIn(VIEWER);
    String settings = "/waggle/v1/settings";
    int status;
    do {
      status = hold(manager.connect()).get(settings, vera.with()).status();
    } while (status == 200);

    assertThat(manager.get(settings, manager.signIn(ADMINISTRATOR).with()).status()).isEqualTo(200);
  }

  @Test
  void viewers_leave_streams_of_logs_to_the_others() throws IOException {
    ClusterState state =
        Clusters.clusterWith(service("web"), node("w"), task("web", 1).named("t").on("w"));
    manager.node.gate.setStateSource(() -> Optional.of(state));
    LogSelection selection = new LogSelection(true, true, true, 0, LogSelection.ALL);
    LogQuery order =
        new LogQuery(Clusters.serviceId("web"), Optional.empty(), selection, false, false, true, 1);
    manager.node.server.on(
        "/services/web/logs",
        asked -> {
          asked.getResponseHeaders().set(Headers.LOGS, EngineJson.log().toJson(order).strip());
          FakeServer.answer(asked, 200, "");
        });
    assertShare("/services/web/logs", 50);
  }
}
