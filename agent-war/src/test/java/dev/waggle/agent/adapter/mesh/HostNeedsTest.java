package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.node.host.Confinement;
import dev.waggle.node.host.Distribution;
import dev.waggle.node.host.KernelTrial;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostNeedsTest {
  @Test
  void missing_programs_are_named_with_their_packages() {
    assertThat(
            HostNeeds.missingSupport(
                true, Set.of("ip", "bridge", "conntrack")::contains, Distribution.DEBIAN))
        .contains("overlay networks need nft, dnsmasq: apt-get install nftables dnsmasq-base");
    assertThat(HostNeeds.missingSupport(true, _ -> true, Distribution.DEBIAN)).isEmpty();
  }

  @Test
  void an_ordinary_user_is_not_sent_to_install_anything() {
    assertThat(HostNeeds.missingSupport(false, _ -> false, Distribution.DEBIAN).orElseThrow())
        .contains("root", "--networks local", "mode=host")
        .doesNotContain("apt-get");
  }

  @Test
  void what_an_ordinary_user_can_do_fits_the_line_that_service_create_shows() {
    assertThat(
            HostNeeds.missingSupport(false, _ -> false, Distribution.DEBIAN)
                .orElseThrow()
                .substring(0, 74))
        .contains("--publish mode=host,published=N,target=N");
  }

  @Test
  void an_unprivileged_container_is_not_sent_to_load_a_module() {
    String denied = "Error: Could not process rule: Operation not permitted";
    Confinement container = new Confinement(_ -> "         0     100000      65536\n");
    Confinement machine = new Confinement(_ -> "         0          0 4294967295\n");

    assertThat(HostNeeds.failureMessage(KernelTrial.RULES, denied, container))
        .contains("LXC", "VM", "--networks local")
        .doesNotContain("modprobe");
    assertThat(HostNeeds.failureMessage(KernelTrial.RULES, "Error: No such file", container))
        .contains("modprobe nf_tables");
    assertThat(HostNeeds.failureMessage(KernelTrial.RULES, denied, machine))
        .contains("modprobe nf_tables");
  }
}
