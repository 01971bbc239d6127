package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.GuestSwarm.CLOSED;
import static dev.waggle.it.chaos.GuestSwarm.MANAGER;
import static dev.waggle.it.chaos.GuestSwarm.OPEN;
import static dev.waggle.it.chaos.GuestSwarm.documented;
import static dev.waggle.it.chaos.GuestSwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the package on a Debian VM under load, during routine system maintenance. Each test can
 * also run alone. The least disruptive ones run first.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RealHostIT {
  private static final String PID = "systemctl show -P MainPID waggle";

  private GuestSwarm swarm;
  private Guest guest;
  private Background atManager;
  private Background atGuest;

  @RegisterExtension
  final AfterTestExecutionCallback report =
      scene -> {
        String name = scene.getRequiredTestMethod().getName();
        System.out.printf(
            "%s: %s at the manager, %s at the guest%n", name, count(atManager), count(atGuest));
        if (scene.getExecutionException().isPresent()) {
          System.out.println("FAILED: " + scene.getExecutionException().get());
          swarm.keepEvidence(name);
        }
      };

  @BeforeAll
  void form() throws IOException {
    Hosts.require("qemu-system-x86_64", "mmdebstrap", "mke2fs", "ssh", "python3");
    String deb = System.getProperty("waggle.deb", "");
    assertThat(deb).as("the package: run make real-host").isNotEmpty();
    swarm = new GuestSwarm();
    guest = swarm.guest();
    try {
      swarm.form(deb);
    } catch (AssertionError | RuntimeException e) {
      swarm.keepEvidence("form");
      throw e;
    }
  }

  @AfterAll
  void close() {
    if (swarm != null) {
      swarm.close();
    }
  }

  @BeforeEach
  void startRequests() {
    swarm.removeSleepers();
    swarm.awaitServing();
    atManager = swarm.load(MANAGER, OPEN);
    atGuest = swarm.load(Guest.HOST, OPEN);
  }

  @Test
  @Order(1)
  void the_jvm_maps_no_deleted_library() {
    assertThat(
            guest
                .run("cat /proc/$(" + PID + ")/maps")
                .lines()
                .filter(line -> line.matches("\\S+ ..x. .*\\(deleted\\)")))
        .isEmpty();
  }

  @Test
  @Order(2)
  void apt_does_not_restart_a_node_whose_library_was_replaced() {
    String pid = guest.run(PID);
    replace("/usr/share/waggle/lib/runtime/lib/libnet.so");

    String said =
        guest.run(
            """
            mkdir -p /tmp/empty/DEBIAN; cd /tmp
            printf '%s\\n' 'Package: empty' 'Version: 1' 'Architecture: all' 'Maintainer: none' 'Description: none' >empty/DEBIAN/control
            dpkg-deb -b empty
            NEEDRESTART_MODE=a DEBIAN_FRONTEND=noninteractive apt-get install -y ./empty.deb 2>&1
            """);

    assertThat(guest.run(PID)).as(said).isEqualTo(pid);
    assertThat(said).containsSubsequence("restarts being deferred", "waggle.service");
    assertNoneLost();
  }

  @Test
  @Order(3)
  void a_new_dnsmasq_takes_over() {
    replace("/usr/sbin/dnsmasq");

    soon(() ->
        assertThat(
                guest
                    .run("for pid in $(pgrep -x dnsmasq); do readlink /proc/$pid/exe; done")
                    .lines())
            .containsOnly("/usr/sbin/dnsmasq"));
    assertNamesResolve();
    assertNoneLost();
  }

  @Test
  @Order(4)
  void saved_rules_load_again() {
    // A new namespace has no rules and no devices, as at boot.
    guest.run(
        """
        iptables-save | iptables-restore --test
        iptables-save | unshare --net iptables-restore
        nft list ruleset | unshare --net nft -f -
        """);
  }

  @Test
  @Order(5)
  void a_restart_of_nftables_keeps_the_engines_rules() throws IOException {
    String rules = "iptables -t nat -S DOCKER; iptables -S DOCKER-USER";
    String before = guest.run(rules);

    guest.run(documented("reference/networking.md", "sed -i '/^flush ruleset/d'"));
    guest.run("systemctl start nftables; systemctl restart nftables");

    assertThat(guest.run(rules)).isEqualTo(before);
    assertNoneLost();
  }

  @Test
  @Order(6)
  void a_reload_of_firewalld_opens_no_port() throws IOException {
    assertClosedThrough("firewall-cmd --reload");
  }

  @Test
  @Order(7)
  void a_restart_of_firewalld_opens_no_port() throws IOException {
    assertClosedThrough("systemctl restart firewalld");
  }

  @Test
  @Order(8)
  void dead_tasks_lose_their_traffic_while_the_engine_still_stops() {
    String pid = guest.run(PID);
    swarm.sleepOnGuest("slow", "--stop-grace-period 10m");

    guest.run("systemctl restart --no-block docker");

    soon(() -> swarm.assertServedBy(swarm.managerName()));
    assertThat(guest.run("systemctl show -P ActiveState docker")).isEqualTo("deactivating");
    guest.run("kill -9 $(pgrep -xf 'sleep 9999')");
    swarm.awaitServing();
    assertThat(guest.run(PID)).isEqualTo(pid);
  }

  @Test
  @Order(9)
  void a_reboot_is_announced_and_costs_the_other_node_no_request() throws IOException {
    swarm.sleepOnGuest("single", "--init");
    swarm.sleepOnGuest("slow", "--stop-grace-period 40s");

    guest.attempt("reboot");

    try {
      soon(() -> assertThat(swarm.runningOn("single")).contains(swarm.managerName()));
      assertThat(guest.reboots()).as("reboots before the replica was replaced").isZero();
      assertThat(swarm.runningOn("slow")).doesNotContain(swarm.managerName());
      assertThat(swarm.docker("node inspect -f '{{.Status.Message}}' " + GuestSwarm.WORKER))
          .contains("the machine is shutting down");
    } finally {
      soon(() -> assertThat(guest.reboots()).isOne());
      guest.awaitBoot();
    }
    swarm.awaitServing();
    assertNamesResolve();
    Reply.answered(atManager.end());
  }

  private void assertClosedThrough(String event) throws IOException {
    guest.run("iptables -F DOCKER-USER");
    Reply.answered(swarm.ask(Guest.HOST, CLOSED));
    guest.run(
        documented("reference/networking.md", "iptables -I DOCKER-USER").replace("eth0", "en+"));

    try (Background forbidden = swarm.load(Guest.HOST, CLOSED)) {
      guest.run(event);
      // The engine rewrites its rules some time after firewalld has answered.
      forbidden.awaitMoreLines(40);
      swarm.awaitServing();
      // The engine leaves its jumps out of order, and the node's next pass sorts them.
      soon(() ->
          assertThat(guest.attempt("waggle doctor").output())
              .contains("the rules in DOCKER-USER are in effect"));
      assertNamesResolve();

      System.out.println(count(forbidden) + " at the closed port");
      assertThat(forbidden.printed().lines().map(Reply::of).filter(reply -> !reply.lost()).count())
          .as("served at the closed port")
          .isZero();
    }
  }

  /** Replaces the file by renaming a copy over it, as dpkg does. */
  private void replace(String file) {
    guest.run("cp %1$s %1$s.new; mv %1$s.new %1$s".formatted(file));
  }

  private void assertNamesResolve() {
    soon(() ->
        Reply.answered(guest.run("docker exec $(docker ps -q -f name=web) traffic ask 5 web:80")));
  }

  private void assertNoneLost() {
    Reply.answered(atManager.end() + atGuest.end());
  }

  /** Stops the requests and reports how many were lost. */
  private static String count(Background requests) {
    List<Reply> replies = requests.end().lines().map(Reply::of).toList();
    return "lost %d of %d".formatted(replies.stream().filter(Reply::lost).count(), replies.size());
  }
}
