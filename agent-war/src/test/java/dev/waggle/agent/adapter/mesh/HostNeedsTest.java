package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class HostNeedsTest {
  @Test
  void missing_programs_are_named_with_their_packages() {
    assertThat(HostNeeds.lack(true, Set.of("ip", "bridge", "conntrack")::contains))
        .contains("overlay networks need dnsmasq, nft: apt-get install dnsmasq-base nftables");
    assertThat(HostNeeds.lack(true, program -> true)).isEmpty();
  }

  @Test
  void an_ordinary_user_is_not_sent_to_install_anything() {
    assertThat(HostNeeds.lack(false, program -> false).orElseThrow())
        .contains("root", "--networks local", "mode=host")
        .doesNotContain("apt-get");
  }
}
