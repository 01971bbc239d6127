package dev.waggle.manager.adapter.gate.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.node.PoolsLabel;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PairedAddressTest {
  private static final ListedNetwork BACKING_NETWORK =
      new ListedNetwork(
          FakeUpstreams.backingNetwork(
              "ov",
              PoolsLabel.NAME,
              "{\"Configs\":[{\"Subnet\":\"10.0.4.0/22\"},{\"Subnet\":\"fd00::/64\"}]}"));

  private static Map<String, Object> endpoint(String ip, String ip6) {
    return Map.of("IPAMConfig", Map.of("IPv4Address", ip, "IPv6Address", ip6));
  }

  @ParameterizedTest
  @CsvSource({"10.0.5.16, ''", "'', fd00:0::110", "10.0.5.16, fd00::110"})
  void either_address_brings_the_other_and_stays_the_users_choice(String ip, String ip6) {
    Attachment.Binding place =
        new Attachment.Binding(
            BACKING_NETWORK,
            PairedAddress.requestedIpv4(BACKING_NETWORK.toInspect(), endpoint(ip, ip6)));
    assertThat(place.settings(endpoint(ip, ip6))).isEqualTo(endpoint("10.0.5.16", "fd00::110"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', fd00::400, within fd00::/118",
    "'', x, within",
    "10.0.4.10, fd00::10, goes with 10.0.4.16"
  })
  void any_other_is_refused(String ip, String ip6, String why) {
    assertThatThrownBy(
            () -> PairedAddress.requestedIpv4(BACKING_NETWORK.toInspect(), endpoint(ip, ip6)))
        .satisfies(refusal ->
            assertThat(NextHop.failed(refusal).answer().body()).asString().contains(why));
  }
}
