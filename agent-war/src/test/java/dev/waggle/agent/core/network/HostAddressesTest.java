package dev.waggle.agent.core.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.HostAddresses.DeviceAddress;
import dev.waggle.agent.core.network.HostAddresses.Routed;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.IpamConfig;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HostAddressesTest {
  private final HostAddresses host =
      new HostAddresses(
          List.of(
              owned("lo", "127.0.0.1/8", 65536),
              owned("eth0", "192.0.2.5/24", 1460),
              owned("eth1", "10.71.0.1/24", 9001),
              owned("docker0", "172.17.0.1/16", 1500),
              owned(Devices.bridge(Shop.INGRESS.id()), "10.200.0.1/24", 1450)),
          List.of(
              new Routed("eth0", Subnet.of("0.0.0.0/0")),
              new Routed("docker0", Subnet.of("172.17.0.0/16")),
              new Routed("tun0", Subnet.of("10.0.0.0/8")),
              new Routed("tun0", Subnet.of("10.200.0.0/23"))),
          List.of("10.0.0.2", "127.0.0.53", "fe80::1"));

  private static DeviceAddress owned(String device, String cidr, int mtu) {
    return new DeviceAddress(device, Ipv4.withoutLength(cidr), Subnet.of(cidr), mtu);
  }

  @Test
  void links_routes_and_nameservers_are_used_but_no_wide_route_and_no_bridge_of_the_swarm() {
    assertThat(host.used(List.of(Shop.INGRESS.id())))
        .map(Subnet::toString)
        .containsExactly(
            "10.0.0.2/32", "10.71.0.0/24", "10.200.1.0/24", "172.17.0.0/16", "192.0.2.0/24");
    assertThat(host.used(List.of())).contains(Subnet.of("10.200.0.0/24"));
  }

  @Test
  void a_network_that_is_there_stays_when_a_route_covers_it_later() {
    assertThat(host.clashes(Shop.TABLE.networks())).containsOnlyKeys(Shop.FRONT.id());
  }

  @Test
  void an_overlay_can_overlap_all_but_the_networks_of_the_engine() {
    assertThat(host.sharable(host.usedBesideOverlays()))
        .contains(Subnet.of("192.0.2.0/24"), Subnet.of("10.200.0.0/23"))
        .doesNotContain(Subnet.of("172.17.0.0/16"));
  }

  @Test
  void behind_nat_the_mtu_is_that_of_the_default_route() {
    assertThat(host.owns("203.0.113.7")).isFalse();
    assertThat(host.mtu("203.0.113.7")).isEqualTo(1460);
  }

  @Test
  void a_link_with_jumbo_frames_counts_as_ethernet() {
    assertThat(host.mtu("10.71.0.1")).isEqualTo(1500);
  }

  @Test
  void other_machines_are_told_only_addresses_that_they_may_see() {
    assertThat(host.otherAddresses("10.71.0.1")).containsOnly("192.0.2.5");
  }

  @Test
  void an_ipv6_subnet_must_not_hold_an_address_of_the_host() {
    List<IpamConfig> pools =
        Stream.of(Shop.FRONT.subnet(), "fd00::/64")
            .map(cidr ->
                new IpamConfig(Optional.of(cidr), Optional.empty(), Optional.empty(), Extra.NONE))
            .toList();
    HostAddresses onLan =
        new HostAddresses(
            List.of(),
            List.of(),
            List.of(),
            List.of(new HostAddresses.OwnedIpv6("eth0", "fd00::5", 1500)));
    assertThat(
            onLan.ipv6Clashes(
                List.of(Shop.BACK, Shop.FRONT.withPools(Optional.of(new OverlayPools(pools))))))
        .containsOnlyKeys(Shop.FRONT.id());
  }
}
