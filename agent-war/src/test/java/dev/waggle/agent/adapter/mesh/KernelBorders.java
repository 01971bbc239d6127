package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Shop;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The tests of {@link KernelMeshIT} for traffic between overlays and the host's own networks. A
 * "desk" is a computer on the LAN whose address lies in an overlay's subnet.
 */
interface KernelBorders {
  ShopMachines machines();

  private String peer(String in, String command) {
    return machines().world().peer(in, command);
  }

  private String sh(String in, String script) {
    return machines().world().sh(in, script);
  }

  private void applyEverywhere(NetworkTable table) {
    ShopMachines.ALL.forEach(one -> assertThat(machines().apply(one, table, false)).isEmpty());
  }

  @Test
  default void a_desk_and_the_host_reach_each_other_also_at_the_address_of_a_task_or_gateway() {
    for (String desk : ShopMachines.DESKS) {
      assertThat(peer("host1", "ask " + desk + " 80")).isEqualTo("desk sees 10.71.0.1");
      assertThat(peer("desk", "open own tcp 10.71.0.1 80 " + desk + " 0"))
          .isEqualTo("host1 sees " + desk);
    }
  }

  @Test
  default void a_desk_at_any_such_address_gets_its_answers_from_a_published_port() {
    for (String desk : ShopMachines.DESKS) {
      for (String protocol : List.of("tcp", "udp")) {
        for (int turn = 0; turn < 2; turn++) {
          assertThat(peer("desk", "open own %s 10.71.0.1 8080 %s 0".formatted(protocol, desk)))
              .as(protocol + " from " + desk)
              .matches("web[12] sees 10.71.0.1");
        }
      }
    }
  }

  @Test
  default void a_desk_is_answered_through_a_machine_that_does_not_have_the_tasks_network() {
    applyEverywhere(Shop.with("web1", TrafficState.LEAVING));
    sh("host3", "nft delete element ip waggle nets { 10.200.1.0/24 }");
    String answer = peer("desk", "ask 10.71.0.3 8080");
    machines().apply(3, Shop.TABLE, true);

    assertThat(answer).isEqualTo("web2 sees 10.71.0.2");
  }

  @Test
  default void a_container_on_another_machine_can_be_the_router_to_a_foreign_subnet() {
    sh("blogdb", "ip address add 192.168.77.1/32 dev lo");
    sh("web1", "ip route add 192.168.77.0/24 via 10.200.1.14");

    assertThat(peer("web1", "ask 192.168.77.1 80")).isEqualTo("blogdb sees 10.200.1.11");
  }

  @Test
  default void a_compose_project_is_seen_as_its_machine() {
    assertThat(peer("project", "ask 10.71.0.1 8080")).matches("web[12] sees 10.71.0.1");
  }

  @Test
  default void a_socket_that_is_bound_to_a_bridge_reaches_no_task() {
    assertThat(peer("host1", "bound wb-front0000000 10.200.1.13 80")).isEqualTo("silence");
  }

  @Test
  default void the_host_reaches_the_containers_side_of_a_host_port_and_no_other() {
    assertThat(peer("shopdb", "serve " + MeshHost.PROXIED.port())).isEqualTo("None");

    assertThat(peer("host1", "ask " + MeshHost.PROXIED.ip() + " " + MeshHost.PROXIED.port()))
        .isEqualTo("shopdb sees 10.200.1.1");
  }

  @Test
  default void a_task_reaches_its_host_by_the_gateway_and_by_its_address() {
    assertThat(peer("web1", "ask 10.200.1.1 80")).isEqualTo("host1 sees 10.200.1.11");
    assertThat(peer("web1", "ask 10.71.0.1 80")).isEqualTo("host1 sees 10.200.1.11");
    assertThat(peer("web1", "ask 10.200.1.1 8080")).startsWith("web");
  }

  @Test
  default void an_internal_task_reaches_no_program_of_its_host() {
    for (String where : List.of("10.200.2.1 80", "10.71.0.2 80", "10.71.0.2 8080")) {
      assertThat(peer("vault1", "ask " + where)).as(where).isEqualTo("silence");
    }
    assertThat(peer("vault1", "ask 10.200.2.3 80")).startsWith("shopdb");
  }

  @Test
  default void a_task_cannot_pose_as_another_machine_to_its_host() {
    sh("web1", "ip address add 10.71.0.9/32 dev lo");
    spy("host1", "input priority 0", "ip saddr 10.71.0.9 udp dport 7");
    peer("web1", "send 10.71.0.1 7 00 10.71.0.9");
    sh("web1", "ip address del 10.71.0.9/32 dev lo");

    assertThat(counted("host1")).isZero();
  }

  @Test
  default void a_virtual_address_that_is_gone_leads_to_no_desk() {
    assertThat(peer("web1", "ask 10.200.1.6 80")).isEqualTo("refused");
    applyEverywhere(Shop.TABLE.apply(NetworkTable.EMPTY, List.of(Shop.id("sshop_idle"))));

    assertThat(peer("web1", "ask 10.200.1.6 80")).isEqualTo("silence");
  }

  @Test
  default void a_sender_of_udp_is_refused_by_a_virtual_address_and_reaches_its_first_task() {
    applyEverywhere(Shop.with("shopdb", TrafficState.NOT_YET_SERVING));
    assertThat(peer("web2", "open first udp 10.200.1.3 80")).isEqualTo("refused");
    applyEverywhere(Shop.TABLE);

    assertThat(peer("web2", "again first")).startsWith("shopdb");
  }

  @Test
  default void the_data_path_takes_frames_from_the_kernels_of_the_swarms_machines_only() {
    String frame = "0800000000100100" + "00".repeat(60);
    spy("host2", "input priority 50", "udp dport 4789 udp length 76");
    peer("host9", "send 10.71.0.2 4789 " + frame);
    peer("host2", "send 127.0.0.1 4789 " + frame);
    peer("web1", "send 10.71.0.2 4789 " + frame);
    peer("project", "send 10.71.0.2 4789 " + frame);
    assertThat(peer("host1", "send 10.71.0.2 4789 " + frame)).isEqualTo("EPERM");
    assertThat(counted("host2")).isZero();

    spy("host2", "input priority 50", "udp dport 4789 udp length 76");
    peer("host9", "send 10.71.0.2 4789 " + frame.replace("001001", "000007"));
    assertThat(counted("host2")).as("for another VXLAN device of the host").isOne();
  }

  @Test
  default void a_machine_sends_through_the_tunnel_only_into_networks_that_it_is_on() {
    String frame = "0800000000100300" + "00".repeat(60);
    sh("host2", "nft flush chain ip waggle firstout");
    sh("host3", "nft flush chain ip waggle firstout");
    spy("host1", "input priority 50", "udp dport 4790 udp length 76");
    for (int machine : List.of(2, 3)) {
      assertThat(peer("host" + machine, "ask 198.19.0.1 9")).isEqualTo("refused");
      peer("host" + machine, "send 198.19.0.1 4790 " + frame);
      assertThat(peer("host" + machine, "ask 198.19.0.1 9")).isEqualTo("refused");
      machines().apply(machine, Shop.TABLE, true);
    }

    assertThat(counted("host1")).isOne();
  }

  @Test
  default void without_any_rules_the_host_and_the_lan_still_have_no_way_to_a_task() {
    sh("host1", "nft flush ruleset");
    sh("host9", "ip route add 10.200.1.13 via 10.71.0.1");
    List<String> answers =
        List.of(peer("host1", "ask 10.200.1.13 80"), peer("host9", "ask 10.200.1.13 80"));
    sh("host9", "ip route del 10.200.1.13");
    sh("host1", "iptables -P FORWARD DROP");
    machines().apply(1, Shop.TABLE, true);

    assertThat(answers).noneMatch(answer -> answer.startsWith("shopdb"));
    assertThat(sh("host1", "cat /proc/sys/net/ipv4/conf/*/route_localnet")).doesNotContain("1");
  }

  private void spy(String host, String hook, String match) {
    sh(
        host,
        "nft 'add table ip count; add chain ip count in { type filter hook %s; }; add rule ip count in %s counter'"
            .formatted(hook, match));
  }

  /** Returns the packet count and removes the counter. A round trip flushes packets first. */
  private int counted(String host) {
    peer("host9", "ask 10.71.0." + host.substring("host".length()) + " 80");
    return Integer.parseInt(
        sh(host, "nft list table ip count; nft delete table ip count")
            .replaceFirst("(?s).*counter packets (\\d+).*", "$1"));
  }

  @Test
  default void a_loopback_port_answers_at_its_address_on_each_machine_and_nowhere_else() {
    NetworkTable table = Shop.onLoopback(Shop.TABLE, "127.0.0.1");
    applyEverywhere(table);
    for (String open : List.of("open lo tcp ", "open lo udp ")) {
      for (int machine : ShopMachines.ALL) {
        assertThat(peer("host" + machine, open + "127.0.0.1 8080"))
            .matches("web[12] sees 10.200.0.25" + machine);
      }
      for (String address : List.of("10.71.0.1", "127.0.0.2", "::1", "169.254.187.2")) {
        assertThat(peer("host1", open + address + " 8080")).as(open + address).isEqualTo("refused");
      }
      for (String other : List.of("host9", "host2", "project", "shopdb")) {
        assertThat(peer(other, open + "10.71.0.1 8080")).as(open + other).isEqualTo("refused");
      }
    }
    assertThat(peer("shopdb", "ask 10.200.1.1 8080")).as("by the gateway").isEqualTo("refused");
    assertThat(peer("host1", "ask 127.0.0.1 8082")).as("no task").isEqualTo("refused");

    applyEverywhere(Shop.onLoopback(Shop.TABLE, "127.0.0.2"));
    assertThat(peer("host3", "ask 127.0.0.2 8080")).startsWith("web");
    assertThat(peer("host3", "ask 127.0.0.1 8080")).isEqualTo("refused");
  }
}
