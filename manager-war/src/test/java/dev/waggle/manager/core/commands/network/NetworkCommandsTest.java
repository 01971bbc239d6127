package dev.waggle.manager.core.commands.network;

import static dev.waggle.testing.NetworkFixtures.attachable;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static dev.waggle.testing.NetworkFixtures.withOptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.rules.network.NewNetworks;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkCommandsTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2");

  private String refusal(Runnable request) {
    List<Network> before = swarm.state().networks().stream().toList();
    try {
      request.run();
    } catch (RejectedException e) {
      assertThat(swarm.state().networks().stream()).containsExactlyElementsOf(before);
      return e.rejection().reason();
    }
    throw new AssertionError("was not refused");
  }

  private String refusal(NetworkSpec spec) {
    return refusal(() -> swarm.create(spec));
  }

  private String stays(String name) {
    return refusal(() -> swarm.removeNetwork(name));
  }

  private static NetworkSpec ofDriver(String driver) {
    return overlay("a")
        .withDriverConfiguration(
            Optional.of(new Driver(Optional.of(driver), Optional.empty(), Extra.NONE)));
  }

  @ParameterizedTest
  @CsvSource({
    "'', invalid name:",
    "two words, name must be valid as a DNS name component",
    "INGRESS, network with name ingress already exists",
    "host, network with name host already exists",
    "none, none is a pre-defined network"
  })
  void bad_names_are_refused(String name, String words) {
    assertThat(refusal(overlay(name))).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/16,,, Pool overlaps with other one on this address space: network ingress",
    "10.0.0.128/25,,, Pool overlaps",
    "10.1.2.3/40,,, Invalid subnet 10.1.2.3/40 : invalid CIDR address: 10.1.2.3/40",
    "10.9.0.0/30,,, needs a /29 or larger",
    "10.9.0.0/24, 10.9.0.8/31,, range 10.9.0.8/31 is too small",
    "10.9.0.0/24, 10.9.0.0/16,, does not contain range",
    "10.9.0.0/24,, 10.9.0.0, not a host address",
    "10.9.0.0/24,, 10.9.0.255, not a host address",
    "127.1.0.0/24,,, reserved",
    "fe80::/64,,, reserved",
    "fd00::/8,,, too large",
    "fd00::/120,,, a /112 or larger",
    "fd00::/64,, fd00::, not a host address"
  })
  void bad_pools_are_refused(String subnet, String range, String gateway, String words) {
    IpamConfig pool =
        new IpamConfig(
            Optional.of(subnet),
            Optional.ofNullable(range),
            Optional.ofNullable(gateway),
            Extra.NONE);
    assertThat(refusal(overlay("a", pool))).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "mtu, big, a single number from",
    "mtu, 67, a single number from",
    "mtu, 99999999999, a single number from",
    "overlay.vxlanid_list, '5000,5001', a single number from",
    "overlay.vxlanid_list, 16777216, a single number from",
    "overlay.vxlanid_list, 4096, in use by network ingress"
  })
  void bad_options_are_refused(String option, String value, String words) {
    assertThat(refusal(withOptions("a", Map.of("com.docker.network.driver." + option, value))))
        .contains(words);
  }

  @Test
  void what_no_node_can_carry_is_refused() {

    assertThat(refusal(ofDriver("weave"))).isEqualTo("plugin \"weave\" not found");
    assertThat(refusal(withOptions("a", Map.of("k", "v".repeat(5_000)))))
        .contains("4096 characters");
  }

  @Test
  void a_driver_of_the_hosts_has_its_own_rules() {
    swarm.create(ofDriver("macvlan").withIpv6Enabled(Optional.of(true)));

    assertThat(swarm.network("a").driverState().flatMap(Driver::name)).contains("macvlan");
  }

  @Test
  void a_network_that_is_not_allocated_yet_holds_what_it_asks_for() {
    CommandRunner runner = new CommandRunner();
    runner.done(NetworkCommands.create(overlay("a", "10.9.0.0/24")));
    runner.done(NetworkCommands.create(withOptions("b", Map.of(Overlay.VNI, "7"))));

    assertThat(runner.refused(() -> NetworkCommands.create(overlay("c", "10.9.0.0/25"))))
        .contains("overlaps");
    assertThat(
            runner.refused(
                () -> NetworkCommands.create(withOptions("c", Map.of(Overlay.VNI, "7")))))
        .contains("in use");
  }

  @Test
  void the_number_of_networks_has_a_limit() {
    CommandRunner runner = new CommandRunner();
    for (int i = 0; i < NewNetworks.MAX; i++) {
      runner.done(NetworkCommands.create(overlay("n" + i)));
    }

    assertThat(runner.refused(() -> NetworkCommands.create(overlay("more"))))
        .contains("at most 1000 networks");
  }

  @Test
  void a_network_can_go_as_soon_as_its_service_is_removed() {
    NetworkId id = swarm.create(overlay("a"));
    ServiceId web = swarm.create(on("web", 2, "a"));
    swarm.work();
    assertThat(stays("a")).isEqualTo("network " + id + " is in use by service " + web);

    swarm.done(ServiceCommands.remove("web"));
    swarm.removeNetwork("a");

    assertThat(refusal(() -> swarm.done(NetworkCommands.remove(id.value())))).endsWith("not found");
  }

  @Test
  void a_task_that_an_update_has_not_reached_keeps_its_network() {
    swarm.create(overlay("a"));
    swarm.create(on("web", 3, "a"));
    swarm.work();
    swarm.done(swarm.updateTo(on("web", 3)));

    assertThat(stays("a")).contains("is in use by task");
  }

  @Test
  void a_standalone_container_keeps_its_network() {
    NetworkId id = swarm.create(attachable(overlay("a", "10.9.0.0/24")));
    swarm.reports(
        "n2",
        report ->
            report.withStandaloneContainers(
                List.of(NetworkFixtures.standalone(1, id, "10.9.0.250"))));

    assertThat(stays("a")).endsWith("is in use by container 000000000000 on node n2");
  }

  @Test
  void ingress_is_made_anew_when_no_service_publishes_a_port() {
    NetworkSpec other = overlay("way-in", "10.9.0.0/24").withIngress(Optional.of(true));
    ServiceId web = swarm.create(publishing(on("web", 0), 8080, 80));
    assertThat(refusal(other)).endsWith("is already present");
    assertThat(stays("ingress")).endsWith("because service " + web + " depends on it");

    swarm.done(ServiceCommands.remove("web"));
    swarm.removeNetwork("ingress");
    swarm.newLeader();
    swarm.sendHeartbeats();
    swarm.create(other);
    swarm.create(publishing(on("web", 1), 8080, 80));

    assertThat(NetworkFixtures.addresses(swarm.tasks("web").getFirst()))
        .singleElement()
        .asString()
        .startsWith("10.9.0.");
  }

  @Test
  void a_prune_takes_only_unused_networks_of_users_that_pass_the_filter() {
    swarm.create(overlay("used"));
    swarm.create(on("web", 0, "used"));
    swarm.create(overlay("idle"));
    swarm.create(overlay("kept").withLabels(Optional.of(Map.of("keep", ""))));

    assertThat(swarm.done(NetworkCommands.prune((_, labels) -> !labels.containsKey("keep"))))
        .containsExactly("idle");
    assertThat(swarm.state().networks().stream().map(Network::name))
        .containsExactlyInAnyOrder("bridge", "host", "ingress", "used", "kept");
  }
}
