package dev.waggle.node.dns;

import static dev.waggle.node.dns.HostDns.FIRST_RELAY;
import static dev.waggle.node.dns.HostDns.SECOND_RELAY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.node.dns.ContainerDns.Overlay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The servers and options that containers are created with. */
class ContainerDnsTest {
  private static final String GATEWAY = "10.0.1.1";
  private static final Overlay APP = new Overlay(GATEWAY, "10.0.1.0/24", false, false);
  private static final Overlay VAULT = new Overlay("10.0.2.1", "10.0.2.0/24", true, false);
  private static final Overlay INGRESS = new Overlay("10.0.0.1", "10.0.0.0/24", false, true);
  private static final ResolvConf NONE = new ResolvConf(List.of(), List.of(), List.of());

  @Test
  void the_specs_servers_come_before_the_engines_and_those_before_the_hosts() {
    ResolvConf host = servers("192.0.2.5", "192.0.2.6");
    HostDns configured = new HostDns(servers("192.0.2.3"), host, List.of());

    assertThat(of(servers("10.0.1.53", GATEWAY), configured, APP).servers())
        .containsExactly(GATEWAY, "10.0.1.53");
    assertThat(of(NONE, configured, APP).servers()).containsExactly(GATEWAY, "192.0.2.3");
    assertThat(of(NONE, host(host), APP).servers())
        .containsExactly(GATEWAY, "192.0.2.5", "192.0.2.6");
  }

  @Test
  void a_relay_stands_for_servers_that_only_the_host_reaches_and_for_the_third() {
    for (String first : List.of("127.0.0.53", "10.0.0.2", "fe80::1%eth0")) {
      assertThat(of(NONE, host(servers(first, "192.0.2.6")), INGRESS, APP).servers())
          .containsExactly(GATEWAY, FIRST_RELAY, "192.0.2.6");
    }
    assertThat(of(NONE, host(servers("192.0.2.5", "192.0.2.6", "192.0.2.7")), APP).servers())
        .containsExactly(GATEWAY, "192.0.2.5", SECOND_RELAY);
    assertThat(of(NONE, host(NONE), APP).servers()).containsExactly(GATEWAY, FIRST_RELAY);
  }

  @Test
  void a_container_that_may_not_reach_the_relay_also_gets_the_server_behind_the_stub() {
    HostDns stub = new HostDns(NONE, servers("127.0.0.53"), List.of("192.0.2.5", "192.0.2.6"));

    assertThat(of(NONE, stub, APP).servers()).containsExactly(GATEWAY, FIRST_RELAY);
    assertThat(ContainerDns.of(NONE, stub, List.of(APP), true).servers())
        .containsExactly(GATEWAY, FIRST_RELAY, "192.0.2.5");
  }

  @Test
  void without_a_way_out_only_the_specs_servers_follow_the_gateway() {
    HostDns host = host(servers("192.0.2.5"));

    assertThat(of(NONE, host, VAULT).servers()).containsExactly("10.0.2.1");
    assertThat(of(servers("10.0.2.53"), host, VAULT).servers())
        .containsExactly("10.0.2.1", "10.0.2.53");
    assertThat(of(NONE, host, INGRESS, VAULT).servers()).containsExactly("10.0.2.1", "192.0.2.5");
    assertThat(of(NONE, host, VAULT, APP).servers()).startsWith(GATEWAY);
  }

  @Test
  void a_relay_stands_for_the_second_and_third_server_if_the_host_reaches_them() {
    ResolvConf three = servers("192.0.2.5", "192.0.2.6", "192.0.2.7");
    List<String> relayed = of(three, host(NONE), APP).relayedServers(List.of(APP));

    assertThat(relayed)
        .containsExactly(GATEWAY, "192.0.2.5", "169.254.193.82", "192.0.2.6", "192.0.2.7")
        .isEqualTo(of(NONE, new HostDns(three, NONE, List.of()), APP).relayedServers(List.of(APP)));
    assertThat(of(three, host(NONE), VAULT).relayedServers(List.of(VAULT))).hasSize(4);
    assertThat(
            of(servers("192.0.2.5", "10.0.1.53", "192.0.2.7"), host(NONE), APP)
                .relayedServers(List.of(APP)))
        .hasSize(4);
  }

  @Test
  void the_engine_never_hears_of_ndots() {
    ContainerDns zero = of(NONE, host(ResolvConf.parse("options ndots:0")), APP);
    ContainerDns five =
        of(
            ResolvConf.parse("options ndots:5 rotate"),
            host(ResolvConf.parse("search corp.test # a")),
            APP);

    assertThat(zero.options()).containsExactly("attempts:2");
    assertThat(zero.resolvConf()).isEmpty();
    assertThat(five.options()).containsExactly("rotate");
    assertThat(five.resolvConf())
        .contains("search corp.test\nnameserver 127.0.0.11\noptions ndots:5 rotate\n");
    assertThat(of(NONE, host(ResolvConf.parse("options edns0")), APP).options()).isEmpty();
  }

  @Test
  void a_standalone_container_mounts_that_file_once(@TempDir Path data) throws IOException {
    Map<String, Object> config = new HashMap<>(Map.of("Binds", List.of("a:/b")));
    HostDns host = host(ResolvConf.parse("nameserver 192.0.2.5\noptions ndots:2"));

    StandaloneDns.fill(config, List.of(APP), true, data, host);
    Map<String, Object> recreated = new HashMap<>(config);
    recreated.remove("DnsOptions");
    StandaloneDns.fill(recreated, List.of(APP), true, data, host);

    assertThat(config).containsEntry("Dns", List.of(GATEWAY, "192.0.2.5")).isEqualTo(recreated);
    String bind = String.valueOf(((List<?>) config.get("Binds")).get(1));
    assertThat(Files.readString(Path.of(bind.replace(":/etc/resolv.conf:ro,z", ""))))
        .contains("ndots:2");
  }

  @Test
  void a_directory_in_the_place_of_that_file_is_replaced(@TempDir Path data) throws IOException {
    Map<String, Object> config = new HashMap<>();
    HostDns host = host(ResolvConf.parse("options ndots:2"));
    StandaloneDns.fill(config, List.of(APP), true, data, host);
    String bind = String.valueOf(((List<?>) config.get("Binds")).get(0));
    Path file = Path.of(bind.replace(":/etc/resolv.conf:ro,z", ""));
    Files.delete(file);
    Files.createDirectory(file);

    StandaloneDns.fill(new HashMap<>(), List.of(APP), true, data, host);

    assertThat(Files.readString(file)).contains("ndots:2");
  }

  @Test
  void a_malformed_request_is_left_to_the_engine(@TempDir Path data) {
    Map<String, Object> config = new HashMap<>(Map.of("Dns", 5));

    StandaloneDns.fill(config, List.of(APP), true, data, host(NONE));

    assertThat(config).isEqualTo(Map.of("Dns", 5));
  }

  @Test
  void the_engines_settings_are_those_of_its_command_line_and_of_the_file_that_it_names() {
    Map<String, String> files =
        Map.of(
            "/etc/docker/daemon.json",
                "{\"dns\": [\"192.0.2.1\"], \"host-gateway-ip\": \"192.0.2.9\"}",
            "/other.json", "{\"dns-opts\": [\"ndots:2\"], \"dns-search\": null}",
            "/broken.json", "{\"dns\": [");

    assertThat(EngineDns.parse(List.of("dockerd"), files::get))
        .isEqualTo(new EngineDns.Settings(servers("192.0.2.1"), List.of("192.0.2.9")));
    assertThat(
            EngineDns.parse(
                    List.of(
                        "dockerd",
                        "--dns",
                        "192.0.2.2",
                        "--dns=192.0.2.3",
                        "--config-file=/other.json"),
                    files::get)
                .resolver())
        .isEqualTo(
            new ResolvConf(List.of("192.0.2.2", "192.0.2.3"), List.of(), List.of("ndots:2")));
    assertThat(
            EngineDns.parse(List.of("dockerd", "--config-file", "/broken.json"), files::get)
                .resolver())
        .isEqualTo(NONE);
  }

  private static ContainerDns of(ResolvConf asked, HostDns machine, Overlay... overlays) {
    return ContainerDns.of(asked, machine, List.of(overlays), false);
  }

  private static HostDns host(ResolvConf host) {
    return new HostDns(NONE, host, List.of());
  }

  private static ResolvConf servers(String... servers) {
    return new ResolvConf(List.of(servers), List.of(), List.of());
  }
}
