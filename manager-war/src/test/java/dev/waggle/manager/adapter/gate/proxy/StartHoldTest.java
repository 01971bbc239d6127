package dev.waggle.manager.adapter.gate.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.FakeEngine;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class StartHoldTest {

  private static TestNode starting(Duration leaderWait) throws IOException {
    Duration minute = Duration.ofMinutes(1);
    TestNode node =
        new TestNode(
                "one",
                new GateLimits(
                    2000,
                    200,
                    200,
                    100,
                    minute,
                    8L << 20,
                    minute,
                    32L << 20,
                    leaderWait,
                    minute,
                    minute))
            .openLocal();
    node.leaders.noManager();
    node.leaders.starting = true;
    node.swarm = Optional.of("cluster1");
    node.server.on("/networks/ov", asked -> FakeServer.answer(asked, 404, ""));
    node.engine.script((head, wire) -> {
      if (!head.startsWith("GET /networks HTTP")) {
        return FakeEngine.describe(head, wire);
      }
      wire.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]");
      return true;
    });
    node.server.seen.clear();
    return node;
  }

  /** Waits briefly, then asserts that the request reached neither the server nor the engine. */
  private static void nothingHappens(TestNode node) throws Exception {
    Thread.sleep(200);
    assertThat(node.server.seen).isEmpty();
    assertThat(node.engine.seen).isEmpty();
  }

  private static void ready(TestNode node) {
    node.leaders.thisNode();
    node.leaders.starting = false;
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1.41/nodes", "/info", "/networks/ov", "/containers/web.1/json"})
  void a_request_waits_for_the_manager(String target) throws Exception {
    try (TestNode node = starting(Duration.ofHours(1));
        Wire wire = node.connect()) {
      wire.request("GET", target);
      nothingHappens(node);
      ready(node);

      assertThat(wire.answer().text()).contains("GET " + target);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3_000_000})
  void its_body_arrives_whole_at_the_server_and_at_the_engine(int bytes) throws Exception {
    for (String target : List.of("/services/create", "/images/load")) {
      try (TestNode node = starting(Duration.ofMillis(50));
          Wire wire = node.connect()) {
        assertThat(wire.post(target, "x".repeat(bytes)).text()).contains("body " + bytes);
      }
    }
  }

  @Test
  void a_container_whose_request_came_whole_meanwhile_has_its_network_looked_up() throws Exception {
    try (TestNode node = starting(Duration.ofMillis(50));
        Wire wire = node.connect()) {
      assertThat(
              wire.post("/containers/create", "{\"HostConfig\":{\"NetworkMode\":\"ov\"}}").text())
          .contains("cannot look up network ov");
    }
  }

  @Test
  void a_manager_that_stays_behind_stops_waiting_and_says_what_it_knows() throws Exception {
    try (TestNode node = starting(Duration.ofMillis(50));
        Wire wire = node.connect()) {
      node.leaders.thisNode();
      wire.get("/nodes");
      wire.get("/nodes");

      assertThat(wire.get("/networks/ov").text()).contains("GET /networks/ov");
    }
  }

  @Test
  void the_process_and_the_membership_are_asked_at_once() throws Exception {
    try (TestNode node = starting(Duration.ofHours(1));
        Wire wire = node.connect()) {
      assertThat(wire.get("/_ping").status()).isEqualTo(200);
      assertThat(wire.post("/v1.41/swarm/init", "{}").text()).startsWith("server one");
    }
  }

  @Test
  void a_write_whose_client_has_left_is_not_carried_out() throws Exception {
    try (TestNode node = starting(Duration.ofHours(1))) {
      try (Wire wire = node.connect()) {
        wire.request("DELETE", "/services/web");
        wire.halfClose();
        assertThat(wire.in.read()).isEqualTo(-1);
      }
      ready(node);

      nothingHappens(node);
    }
  }
}
