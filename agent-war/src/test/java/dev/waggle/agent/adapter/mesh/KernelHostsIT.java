package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Shop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The mesh beside what hosts bring: firewalls, other kernels and tools, and an older version. */
class KernelHostsIT {
  private static final Duration BUDGET = Duration.ofSeconds(60);
  private static final String STRANGER = " -i eth0 -s 10.71.0.9 -j DROP";
  private static ShopMachines machines;
  private static Namespaces world;

  @BeforeAll
  static void three_machines_and_a_client(@TempDir Path directory) throws IOException {
    machines = new ShopMachines(directory);
    world = machines.world();
    machines.powerOn();
  }

  @AfterAll
  static void nothing_stays() {
    Optional.ofNullable(machines).ifPresent(ShopMachines::close);
  }

  @AfterEach
  void the_firewall_is_empty_again() {
    world.sh(
        "host1", "iptables -F; iptables -X; nft add table inet own; nft delete table inet own");
    machines.apply(1, Shop.TABLE, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"engine-20.rules", "engine-28.rules"})
  void the_operators_rules_in_docker_user_have_the_last_word(String engine) throws IOException {
    world.sh("host1", "iptables-restore <<END\n" + Namespaces.resource(engine) + "END");
    // As the released version left it.
    world.sh(
        "host1",
        "iptables -I DOCKER-USER -o wb-+ -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -m comment --comment waggle -j ACCEPT");
    look(1);
    assertThat(world.sh("host1", "iptables -S DOCKER-USER")).doesNotContain("waggle");
    portAnswers("host9", 1);
    portAnswers("host9", 3);

    world.sh("host1", "iptables -F DOCKER-USER; iptables -A DOCKER-USER" + STRANGER);
    onlyTheStrangerIsKeptOut();
  }

  @Test
  void without_an_engine_they_have_it_in_forward_and_a_final_reject_is_only_a_policy() {
    world.sh("host1", "iptables -A FORWARD" + STRANGER + "; iptables -A FORWARD -j REJECT");

    onlyTheStrangerIsKeptOut();
  }

  private static void onlyTheStrangerIsKeptOut() {
    look(1);
    assertThat(world.peer("host9", "ask 10.71.0.1 8080")).isEqualTo("silence");
    portAnswers("host3", 1);
    String before = world.sh("host1", "nft -a -s list table ip filter");
    look(1);
    assertThat(world.sh("host1", "nft -a -s list table ip filter")).isEqualTo(before);
  }

  /** Twice, for both tasks. */
  private static void portAnswers(String from, int machine) {
    for (int turn = 0; turn < 2; turn++) {
      assertThat(world.peer(from, "ask 10.71.0." + machine + " 8080")).startsWith("web");
    }
  }

  private static void look(int machine) {
    assertThat(machines.apply(machine, Shop.TABLE, true)).isEmpty();
  }
}
