package dev.waggle.manager.adapter.rest.network;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.RejectionMapper;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.testing.NetworkFixtures;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworksResourceTest {
  private static final Network HOST =
      PredefinedNetworks.make(at(0)).filter(n -> n.name().equals("host")).findAny().orElseThrow();

  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2");

  @Test
  void a_network_of_every_host_is_shown_as_a_real_swarm_shows_it() {
    assertThat(EngineJson.api().toJson(NetworkTranslator.toApi(HOST, new ApiVersion("1.41"))))
        .isEqualTo(
            "{\"Name\":\"host\",\"Id\":\""
                + HOST.id()
                + "\",\"Created\":\"2026-11-24T07:00:00Z\",\"Scope\":\"swarm\",\"Driver\":\"host\","
                + "\"EnableIPv6\":false,\"IPAM\":{\"Driver\":\"\",\"Options\":null,\"Config\":[]},"
                + "\"Internal\":false,\"Attachable\":false,\"Ingress\":false,"
                + "\"ConfigFrom\":{\"Network\":\"\"},\"ConfigOnly\":false,\"Containers\":null,"
                + "\"Options\":null,\"Labels\":{\"com.docker.swarm.predefined\":\"true\"}}");
  }

  @ParameterizedTest
  @CsvSource({
    "scope, swarm, ingress ov1 mov",
    "scope, local, ''",
    "name, ov, ov1 mov",
    "name, ^ov, ov1",
    "name, (, ''",
    "id, -, ''",
    "label, a=1, mov",
    "driver, bridge, ''",
    "type, builtin, ''",
    "dangling, false, ov1",
    "dangling, 1, ingress mov"
  })
  void the_list_is_filtered(String key, String value, String names) {
    swarm.create(overlay("ov1"));
    swarm.create(overlay("mov").withLabels(Optional.of(Map.of("a", "1"))));
    swarm.create(on("web", 0, "ov1"));

    assertThat(listed(key, value)).isEqualTo(names);
  }

  @ParameterizedTest
  @CsvSource({"colour, red", "type, odd", "dangling, maybe", "name, (.*a){30}b"})
  void a_bad_filter_is_refused(String key, String value) {
    swarm.create(overlay("a".repeat(60)));

    assertThatThrownBy(() -> listed(key, value)).hasMessageContaining("invalid");
  }

  private String listed(String key, String value) {
    return NetworksResource.matching(swarm.state(), Map.of(key, List.of(value)), ApiVersion.HIGHEST)
        .stream()
        .map(NetworkInspect::name)
        .collect(Collectors.joining(" "));
  }

  @Test
  void an_inspection_tells_the_machines_and_if_verbose_the_services() {
    swarm.create(overlay("a", "10.9.0.0/24"));
    swarm.create(publishing(on("web", 1, "a"), 8080, 80));
    assertThat(inspected("a", false)).doesNotContain("Peers");
    swarm.work();

    assertThat(inspected("a", false)).containsOnlyOnce("192.0.2.").doesNotContain("Services");
    assertThat(inspected("a", true))
        .contains("\"VIP\":\"10.9.0.2\"", "\"EndpointIP\":\"10.9.0.3\"", "\"Ports\":[]");
    assertThat(inspected("ingress", true))
        .contains("192.0.2.1", "192.0.2.2", "Target: 80, Publish: 8080");
    Network a = swarm.network("a");
    assertThat(
            new NetworkDetails(swarm.state(), a.id())
                .withStatus(NetworkTranslator.toApi(a, ApiVersion.HIGHEST))
                .extra()
                .fields()
                .get("Status"))
        .contains("\"10.9.0.0/24\":{\"DynamicIPsAvailable\":251,\"IPsInUse\":5}");
  }

  private String inspected(String name, boolean verbose) {
    Network network = swarm.network(name);
    return EngineJson.api()
        .toJson(
            new NetworkDetails(swarm.state(), network.id())
                .addedTo(NetworkTranslator.toApi(network, ApiVersion.HIGHEST), verbose));
  }

  @Test
  void a_removal_waits_for_the_report_that_a_standalone_container_is_gone() {
    NetworkId id = swarm.create(NetworkFixtures.attachable(overlay("a", "10.9.0.0/24")));
    ClusterState without = swarm.state();
    swarm.reports(
        "n1",
        said ->
            said.withStandaloneContainers(
                List.of(NetworkFixtures.standalone(1, id, "10.9.0.250"))));
    Iterator<ClusterState> states = List.of(swarm.state(), swarm.state(), without).iterator();

    NetworksResource.awaitNoStandaloneContainers(states::next, id);

    assertThat(states.hasNext()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"INACTIVE, 500", "ACTIVE, 403"})
  void only_a_manager_creates_networks(LocalSwarm.State state, int status) {
    LocalSwarm node = new LocalSwarm(state, Optional.empty(), "", false, "", List.of());

    assertThatThrownBy(() -> NetworksResource.requireManager(node))
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(RejectionMapper.status(e.rejection())).isEqualTo(status));
  }

  @Test
  void a_task_shows_that_it_is_attached_there_without_an_address() {
    NetworkAttachment attachment =
        new NetworkAttachment(HOST, List.of(), Optional.empty(), Optional.empty());
    assertThat(EngineJson.api().toJson(attachment))
        .isEqualTo(
            "{\"Network\":{\"ID\":\""
                + HOST.id()
                + "\",\"Version\":{\"Index\":0},\"CreatedAt\":\"2026-11-24T07:00:00Z\","
                + "\"UpdatedAt\":\"2026-11-24T07:00:00Z\",\"Spec\":{\"Name\":\"host\","
                + "\"Labels\":{\"com.docker.swarm.predefined\":\"true\"},"
                + "\"DriverConfiguration\":{\"Name\":\"host\"},\"Scope\":\"swarm\"},"
                + "\"DriverState\":{\"Name\":\"host\"},\"IPAMOptions\":{\"Driver\":{}}}}");
  }
}
