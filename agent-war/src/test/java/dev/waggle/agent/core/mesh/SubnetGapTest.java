package dev.waggle.agent.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Audit;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Addresses between a network's subnets do not belong to the network. */
class SubnetGapTest {
  private static final NetworkRow INGRESS =
      Shop.INGRESS
          .withSubnet("10.200.0.0/19")
          .withPools(
              Optional.of(
                  new OverlayPools(
                      Stream.of("10.200.0.0/24", "10.200.20.0/24")
                          .map(subnet ->
                              new IpamConfig(
                                  Optional.of(subnet),
                                  Optional.empty(),
                                  Optional.empty(),
                                  Extra.NONE))
                          .toList())));

  @Test
  void a_host_with_a_blackhole_for_private_addresses_keeps_its_lan() {
    HostAddresses host =
        new HostAddresses(
            List.of(),
            List.of(
                new HostAddresses.Routed("*", Subnet.of("10.0.0.0/8")),
                new HostAddresses.Routed("eth0", Subnet.of("10.200.15.0/24"))),
            List.of());

    assertThat(String.join("\n", new RoutingRules(List.of()).commands(List.of(INGRESS), host)))
        .contains("to 10.200.0.0/24", "to 10.200.20.0/24")
        .doesNotContain("/19");
  }

  @Test
  void a_task_on_ingress_cannot_pass_for_a_machine_of_the_lan() {
    MeshPlan plan = MeshPlan.of(Shop.desired(1, Shop.TABLE.withNetworks(List.of(INGRESS))));
    RuleTable ip = PlainRules.of(plan, PlainRules.host(true, true, Audit.CLEAN)).getFirst();

    assertThat(
            ip.rewriteScript(RuleTable.KernelTable.NOTHING)
                .lines()
                .filter(line -> line.contains("forged iifname")))
        .singleElement()
        .asString()
        .endsWith("!= { 10.200.0.0/24, 10.200.20.0/24 } drop");
  }
}
