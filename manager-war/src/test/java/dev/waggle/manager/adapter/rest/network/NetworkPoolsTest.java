package dev.waggle.manager.adapter.rest.network;

import static dev.waggle.testing.NetworkFixtures.addresses;
import static dev.waggle.testing.NetworkFixtures.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.protocol.network.NetworkRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Networks with more than one plain subnet, from the request to the addresses of their tasks. */
class NetworkPoolsTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1");

  private void create(String name, String fields, String pools) {
    String json =
        "{'Name':'%s','Driver':'overlay',%s'IPAM':{'Config':[%s]}}".formatted(name, fields, pools);
    swarm.create(
        NetworkTranslator.spec(
            EngineJson.api().fromJson(json.replace('\'', '"'), NetworkCreateRequest.class)));
  }

  private static String subnets(String words) {
    return Stream.of(words.split(" "))
        .map("{'Subnet':'%s'}"::formatted)
        .collect(Collectors.joining(","));
  }

  private NetworkInspect shown(String name) {
    return NetworkTranslator.toApi(swarm.network(name), ApiVersion.HIGHEST);
  }

  private List<String> addressesOfTasks(int count) {
    swarm.create(on("web", count, "a"));
    return swarm.tasks("web").stream().flatMap(task -> addresses(task).stream()).toList();
  }

  @Test
  void two_subnets_are_shown_and_used_as_by_docker() throws IOException {
    create("a", "", subnets("10.10.0.0/29 10.11.0.0/28"));
    byte[] recorded =
        Files.readAllBytes(Path.of("src/test/resources/networks/docker-28-two-subnets.json"));
    assertThat(shown("a").ipam())
        .isEqualTo(EngineJson.api().listFromJson(recorded, NetworkInspect.class).getFirst().ipam());
    assertThat(addressesOfTasks(6))
        .containsExactlyInAnyOrder(
            "10.10.0.3/29",
            "10.10.0.4/29",
            "10.10.0.5/29",
            "10.10.0.6/29",
            "10.11.0.2/28",
            "10.11.0.3/28");
    assertThatThrownBy(() -> create("b", "", subnets("10.10.7.0/24")))
        .hasMessageContaining("has 10.10.0.0/15");
  }

  @Test
  void no_gateway_task_or_slice_gets_an_auxiliary_address() {
    create(
        "a",
        "'Attachable':true,",
        "{'Subnet':'10.9.0.0/24','AuxiliaryAddresses':{'a':'10.9.0.1','b':'10.9.0.4','c':'10.9.0.195'}}");
    assertThat(addressesOfTasks(1)).containsExactly("10.9.0.5/24");
    assertThat(swarm.agent("n1").table.networks())
        .flatMap(row -> row.slices().values())
        .containsExactly("10.9.0.184/29");
    assertThatThrownBy(
            () -> create("b", "", "{'Subnet':'10.8.0.0/24','AuxiliaryAddresses':{'a':'x'}}"))
        .hasMessageContaining("does not contain auxiliary address x");
  }

  @ParameterizedTest
  @CsvSource({
    "10.9.0.0/24 10.9.0.0/25, overlap",
    "10.9.0.0/24 fd00::/121, specify a /120",
    "fd00::/64 fd01::/64, only one IPv6 subnet",
    "10.9.0.0/24 192.168.0.0/24, too far apart",
    "10.0.1.0/24 10.0.2.0/24, take all of 10.0.0.0/22"
  })
  void subnets_that_cannot_work_are_refused(String words, String why) {
    assertThatThrownBy(() -> create("a", "", subnets(words))).hasMessageContaining(why);
  }

  @Test
  void the_flag_gives_each_network_a_subnet_of_its_own_and_tasks_show_ipv4_as_in_docker() {
    create("a", "'EnableIPv6':true,", "");
    create("b", "'EnableIPv6':true,", "");
    Ipv6Pool pool = shown("a").ipam().pools().ipv6().orElseThrow();
    assertThat(pool.subnet())
        .matches("fd.*::/64")
        .isNotEqualTo(shown("b").ipam().pools().ipv6().orElseThrow().subnet());
    assertThat(pool.gateway()).endsWith("::1");
    assertThat(addressesOfTasks(1)).containsExactly("10.0.1.3/24");
    assertThatThrownBy(() -> create("c", "", subnets(pool.subnet().replace("/64", "/80"))))
        .hasMessageContaining("network a has");
  }

  @Test
  void what_is_reserved_in_ipv6_is_so_in_ipv4() {
    create(
        "a",
        "'Options':{'com.docker.network.driver.mtu':'1280'},",
        "{'Subnet':'FD00:0::/64','IPRange':'fd00::100/120','Gateway':'fd00::0103','AuxiliaryAddresses':{'a':'fd00::104'}},{'Subnet':'10.9.0.0/24'}");
    assertThat(addressesOfTasks(1)).containsExactly("10.9.0.5/24");
    swarm.sendHeartbeats();
    NetworkRow row =
        swarm.agent("n1").table.networks().stream()
            .filter(one -> !one.ingress())
            .findFirst()
            .orElseThrow();
    Ipv6Pool pool = row.ipv6().orElseThrow();
    assertThat(List.of(pool.subnet(), pool.gateway(), pool.address("10.9.0.5")))
        .containsExactly("fd00::/64", "fd00::103", "fd00::105");
    assertThat(row.mtu()).isEqualTo(1_280);
  }
}
