package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TemporaryAddressesTest {
  private final TemporaryAddresses host =
      new TemporaryAddresses(
          List.of(
              "fd000001000000000000000000000009 03 40 00 80     eth1",
              "fd000051000000001111222233334444 02 40 00 01     eth0",
              "fd00005100000000aaaa00fffe000003 02 40 00 00     eth0"));

  @Test
  void a_temporary_address_gives_way_to_the_stable_one_of_its_prefix() throws UnknownHostException {
    assertThat(host.stableFor(InetAddress.getByName("fd00:51::1111:2222:3333:4444")))
        .contains("fd00:51::aaaa:ff:fe00:3");
    assertThat(host.stableFor(InetAddress.getByName("fd00:1::9"))).isEmpty();
    assertThat(host.has(InetAddress.getByName("253.0.0.81"))).isFalse();
  }
}
