package dev.waggle.manager.core.deciders.allocate;

import static dev.waggle.testing.NetworkFixtures.addresses;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An ingress network that is full. */
class IngressTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2");

  /** Fills ingress with a gateway, two nodes, a VIP and two tasks. A third node gets no address. */
  private void fill() {
    swarm.removeNetwork("ingress");
    swarm.create(overlay("ingress", "10.9.0.0/29").withIngress(Optional.of(true)));
    swarm.create(publishing(on("web", 2), 8080, 80));
    swarm.work();
    swarm.with("n3");
    swarm.sendHeartbeats();
  }

  private List<Task> running() {
    swarm.pass(6);
    swarm.work();
    return swarm.tasks("web").stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }

  private IngressExtensions.Extension enlarge(Optional<String> subnet) {
    return swarm.done(IngressExtensions.enlarge(new IngressExtensions.Enlargement(subnet)));
  }

  @Test
  void a_node_that_waits_gets_neither_the_address_of_a_restart_nor_a_task() {
    fill();
    swarm.observes(running().getFirst(), TaskState.FAILED);

    assertThat(running())
        .hasSize(2)
        .noneMatch(task -> task.nodeId().equals(Optional.of(Clusters.nodeId("n3"))));
    assertThat(swarm.remark("n3")).contains("/waggle/v1/ingress/enlarge");
  }

  @Test
  void it_is_enlarged_as_its_error_says_and_all_that_runs_stays_as_it_is() {
    fill();
    List<Task> before = running();
    swarm.done(swarm.updateTo(publishing(on("web", 3), 8080, 80)));
    assertThat(swarm.tasks("web").get(2).status().err().orElseThrow())
        .contains("no free address in 10.9.0.0/29", "/waggle/v1/ingress/enlarge");

    assertThat(enlarge(Optional.of("10.8.0.0/22")).name()).isEqualTo("ingress-2");
    swarm.create(publishing(on("other", 0), 8081, 80));

    assertThat(running()).hasSize(3).containsAll(before);
    assertThat(addresses(swarm.tasks("web").get(2)))
        .singleElement()
        .asString()
        .startsWith("10.8.0.");
    assertThat(swarm.service("other").endpoint().vipOn(swarm.network("ingress-2").id()))
        .isPresent();
    assertThat(swarm.remark("n3")).isEmpty();
    NetworkTable table = swarm.agent("n1").table;
    assertThat(table.nodes())
        .map(node -> node.ingressAddress().orElseThrow())
        .containsExactly("10.9.0.2", "10.9.0.3", "10.8.0.2");
    assertThat(table.networks()).hasSize(2).allMatch(NetworkRow::ingress);
    assertThat(table.networks()).filteredOn(NetworkRow::isExtension).hasSize(1);
  }

  @Test
  void that_of_a_new_swarm_is_docker_s_and_grows_by_itself() {
    swarm.create(overlay("app"));
    swarm.create(publishing(on("web", 300), 8080, 80));

    assertThat(swarm.tasks("web")).allMatch(task -> task.nodeId().isPresent());
    assertThat(swarm.agent("n1").table.networks())
        .map(NetworkRow::subnet)
        .containsExactlyInAnyOrder("10.0.0.0/24", "10.255.240.0/20");
  }

  @Test
  void extensions_go_with_the_first_network() {
    enlarge(Optional.empty());
    enlarge(Optional.empty());
    assertThat(swarm.state().allocations().ingressOverlays()).hasSize(3);

    swarm.removeNetwork("ingress");
    assertThat(swarm.state().allocations().ingress()).isEmpty();
    assertThatThrownBy(() -> enlarge(Optional.empty())).hasMessageContaining("no ingress network");
  }

  @Test
  void a_bad_subnet_is_refused() {
    assertThatThrownBy(() -> enlarge(Optional.of("x"))).hasMessageContaining("Invalid subnet");
    assertThatThrownBy(() -> enlarge(Optional.of("10.0.0.0/16"))).hasMessageContaining("overlaps");
  }

  @Test
  void its_row_tells_the_nodes_whether_ports_answer_on_ipv6() {
    fill();
    assertThat(swarm.agent("n2").table.networks()).map(NetworkRow::ipv6Ports).containsOnly(true);

    swarm.done(EngineJson.api().fromJson("{\"IPv6\":false}", SettingsChange.class).command());

    assertThat(swarm.agent("n2").table.networks()).map(NetworkRow::ipv6Ports).containsOnly(false);
  }
}
