package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.node.SystemInterface.Kind;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RelocationTest {
  private static final String OLD = "10.0.0.5";
  private static final String NEW = "10.0.0.99";
  private static final String TUNNEL = "10.8.0.1";
  private static final String CARD = "eth0";
  private static final Optional<List<String>> ALONE = Optional.empty();

  private static SystemInterface found(String name, Kind kind, String... addresses) {
    List<InetAddress> all =
        Arrays.stream(addresses).map(NetUtil::createInetAddressFromIpAddressString).toList();
    return new SystemInterface(name, true, kind, all);
  }

  private static SystemInterface card(String name, String... addresses) {
    return found(name, Kind.DEVICE, addresses);
  }

  private static Relocation on(SystemInterface... cards) {
    return new Relocation(List.of(cards), Optional.empty());
  }

  private static Optional<List<String>> way(String own) {
    return Optional.of(List.of(own));
  }

  @Test
  void an_address_that_was_left_to_the_machine_is_that_of_its_interface() {
    Relocation now = on(card(CARD, OLD, "fd00::5"), card("eth1", NEW, "10.0.0.98"));
    assertThat(now.interfaceOrAddress(OLD)).isEqualTo(CARD);
    assertThat(now.interfaceOrAddress(NEW)).as("one of two").isEqualTo(NEW);
    assertThat(on(found("lo", Kind.LOOPBACK, "127.0.0.1")).interfaceOrAddress("127.0.0.1"))
        .isEqualTo("127.0.0.1");
  }

  @Test
  void nothing_changes_while_the_machine_has_the_address() {
    Relocation now = on(card(CARD, OLD), card("eth1", NEW));
    assertThat(now.host(OLD, CARD, way(NEW))).isEqualTo(OLD);
    assertThat(now.host(OLD, "192.0.2.7", way(NEW))).isEqualTo(OLD);
  }

  @Test
  void a_lone_manager_follows_its_interface() {
    assertThat(on(card(CARD, NEW)).host(OLD, CARD, ALONE)).isEqualTo(NEW);
  }

  @Test
  void a_lone_manager_keeps_what_was_typed() {
    assertThat(on(card(CARD, NEW)).host(OLD, OLD, ALONE)).isEqualTo(OLD);
  }

  @Test
  void while_its_interface_has_no_address_no_other_one_will_do() {
    SystemInterface tunnel = found("wg0", Kind.OTHER, TUNNEL);
    SystemInterface bridge = found("docker0", Kind.CONTAINERS, "172.17.0.1");
    for (SystemInterface waits :
        List.of(card(CARD), card(CARD, "169.254.7.7"), card(CARD, "fd00::5"))) {
      assertThat(on(waits, tunnel, bridge, card("eth1", "10.1.0.1")).host(OLD, CARD, ALONE))
          .isEqualTo(OLD);
    }
  }

  @Test
  void one_of_several_takes_the_address_that_it_reaches_the_others_by() {
    Relocation now = on(card(CARD, NEW), card("eth1", "10.1.0.1"));
    for (String asked : List.of(CARD, "eth1", OLD)) {
      assertThat(now.host(OLD, asked, way(NEW))).isEqualTo(NEW);
    }
    assertThat(now.host(OLD, CARD, Optional.of(List.of()))).as("no way to them").isEqualTo(OLD);
  }

  @Test
  void nobody_else_reaches_it_on_a_bridge_of_containers_or_on_the_link() {
    Relocation now =
        on(
            found("lo", Kind.LOOPBACK, "127.0.0.1"),
            found("docker0", Kind.CONTAINERS, "172.17.0.1"),
            card(CARD, "169.254.7.7"));
    for (String own : List.of("127.0.0.1", "172.17.0.1", "169.254.7.7")) {
      assertThat(now.host(OLD, CARD, way(own))).isEqualTo(OLD);
    }
  }

  @Test
  void an_address_that_comes_back_is_taken_again() {
    SystemInterface tunnel = found("wg0", Kind.OTHER, TUNNEL);
    for (String asked : List.of(CARD, OLD)) {
      assertThat(on(tunnel).host(OLD, asked, way(TUNNEL))).isEqualTo(TUNNEL);
      assertThat(on(tunnel, card(CARD, OLD)).host(TUNNEL, asked, way(OLD))).isEqualTo(OLD);
      assertThat(on(tunnel, card(CARD, OLD)).host(TUNNEL, asked, ALONE)).isEqualTo(OLD);
    }
  }

  @Test
  void the_option_that_the_node_is_started_with_helps_a_lone_manager() {
    Relocation now = new Relocation(List.of(card(CARD, NEW)), Optional.of(NEW));
    assertThat(now.host(OLD, OLD, ALONE)).isEqualTo(NEW);
  }
}
