package dev.waggle.manager.adapter.gate.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.TestHandlers;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.node.AgentSocket;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Standalone containers on an attachable macvlan network whose backing network has no labels. */
class LocalDriverNetworksTest {
  private final FakeUpstreams node = new FakeUpstreams();
  private final Network lan = macvlan();
  private final Map<String, Object> backingNetwork =
      FakeUpstreams.own(EngineNetworkNames.withId("lan", lan.key()), "f1");
  private Optional<String> refusal = Optional.empty();

  private static Network macvlan() {
    NetworkedSwarm swarm = new NetworkedSwarm().with("n1");
    swarm.create(
        NetworkFixtures.attachable(NetworkFixtures.overlay("lan"))
            .withDriverConfiguration(
                Optional.of(new Driver(Optional.of("macvlan"), Optional.empty(), Extra.NONE))));
    return swarm.network("lan");
  }

  @BeforeEach
  void worker() {
    backingNetwork.putAll(Map.of("Driver", "macvlan", "ConfigFrom", Map.of("Network", "config")));
    node.manager = false;
    node.agent =
        (path, _) -> {
          if (path.equals(AgentSocket.PROVIDE)) {
            if (refusal.isPresent()) {
              return DockerAnswer.error(500, refusal.get());
            }
            node.onEngine.remove(backingNetwork);
            node.onEngine.add(backingNetwork);
          }
          NetworkTable table = NetworkTable.EMPTY.withLocalNetworks(List.of(lan));
          return new DockerAnswer(200, EngineJson.log().toJson(table));
        };
  }

  private String run() {
    return TestHandlers.route(
        node, "POST", "/containers/create", "{'HostConfig':{'NetworkMode':'lan'}}");
  }

  @Test
  void a_worker_creates_it_for_the_first_container_and_admits_the_second() {
    for (int container = 0; container < 2; container++) {
      assertThat(run())
          .startsWith("engine")
          .contains("'NetworkMode':'" + backingNetwork.get("Name") + "'")
          .doesNotContain("Dns");
    }
  }

  @Test
  void the_client_hears_why_the_engine_refuses_the_network() {
    refusal = Optional.of("configuration network config does not exist");

    assertThat(run()).startsWith("500").contains("config does not exist");
  }

  @Test
  void the_engine_is_not_told_to_prune_since_no_label_would_spare_it() {
    node.onEngine.addAll(List.of(backingNetwork, FakeUpstreams.own("mine", "abc1")));

    assertThat(TestHandlers.route(node, "POST", "/networks/prune", "")).endsWith("['mine']}");
  }
}
