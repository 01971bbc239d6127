package dev.waggle.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.doctor.Finding.Level;
import dev.waggle.cli.doctor.PortFindings.Firewall;
import dev.waggle.cli.doctor.PortFindings.Listens;
import dev.waggle.cli.doctor.Probes.PortReply;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.host.Confinement;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The doctor on a machine that is a directory. */
class DoctorTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir Path root;
  private Machine machine;

  @BeforeEach
  void create() throws IOException {
    machine = new Machine(root, List.of(root.resolve("bin")));
    file("proc/self/status", "Uid:\t0\t0\t0\t0\nGid:\t0");
    file("proc/sys/net/ipv4/ip_forward", "0");
    file("proc/sys/kernel/osrelease", "6.1.0-1");
    file("etc/os-release", "ID=debian");
  }

  private Path file(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }

  private void programs(String script, String... names) throws IOException {
    for (String name : names) {
      assertThat(file("bin/" + name, "#!/bin/sh\n" + script).toFile().setExecutable(true)).isTrue();
    }
  }

  private static String text(List<Finding> findings) {
    return String.join("\n", new Report(findings).lines()).replaceAll(" +", " ");
  }

  @Test
  void a_name_that_an_earlier_version_has_stored_cannot_control_the_terminal() {
    Finding finding = new Finding(Finding.Level.OK, "a\nb\u202ec\u2028d", "\u009b2J", List.of());
    assertThat(text(List.of(finding))).startsWith("ok a b c d 2J\n");
  }

  @Test
  void a_bare_machine_is_told_all_that_it_lacks_and_stays_as_it_is() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
      String port = Integer.toString(taken.getLocalPort());
      Report report =
          Doctor.examine(
              machine,
              Map.of(
                  "data",
                  root.resolve("var/data").toString(),
                  "engine",
                  "unix://" + root.resolve("docker.sock"),
                  "listen",
                  "127.0.0.1:" + port,
                  "raft-port",
                  port));

      assertThat(report.hasFailures()).isTrue();
      assertThat(text(report.findings()))
          .contains(
              "FAIL engine no Docker Engine",
              "\n apt-get install docker.io\n systemctl enable --now docker\n",
              "\n apt-get install iproute2 nftables conntrack dnsmasq-base\n",
              "unknown kernel",
              "FAIL ports cannot listen on 127.0.0.1:" + port,
              "\n ss -ltnp 'sport = :" + port + "'\n",
              "unknown clock");
      assertThat(root.toFile().list()).containsExactlyInAnyOrder("etc", "proc");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ID=debian;VERSION_ID=\"12\", apt-get install, docker.io, iproute2 nftables conntrack dnsmasq-base",
    "ID=debian;VERSION_ID=\"13\", apt-get install, docker-cli, iproute2",
    "ID=ubuntu;ID_LIKE=debian;VERSION_ID=\"24.04\", apt-get install, docker.io, iproute2",
    "ID=\"rocky\";ID_LIKE=\"rhel centos fedora\", dnf install, docker-ce-cli, iproute nftables conntrack-tools dnsmasq",
    "ID=arch, use your package manager to install, docker, iproute2"
  })
  void a_hint_names_the_packages_of_this_distribution(
      String release, String install, String docker, String mesh) throws IOException {
    file("etc/os-release", release.replace(';', '\n'));
    Report report =
        Doctor.examine(
            machine,
            Map.of(
                "data",
                root.resolve("data").toString(),
                "engine",
                "unix://" + root.resolve("none")));

    assertThat(text(report.findings()))
        .contains("is not installed\n " + install + " " + docker, install + " " + mesh);
    assertThat(text(report.findings()).contains("apt-get")).isEqualTo(install.startsWith("apt"));
  }

  @Test
  void a_missing_module_is_named_and_after_an_upgrade_the_cure_is_a_reboot() throws IOException {
    programs("", "ip", "bridge", "nft", "conntrack", "dnsmasq", "wg", "modprobe");
    programs("case $* in *vxlan*) echo 'Unknown device type.' >&2; exit 2; esac", "unshare");
    assertThat(text(new MeshNeeds(machine).check()))
        .contains("FAIL kernel no vxlan (Unknown device type.)\n modprobe vxlan\n", "1 failed");

    file("lib/modules/6.1.0-2/modules.dep", "");
    assertThat(text(new MeshNeeds(machine).check())).contains("\n reboot\n");
  }

  @ParameterizedTest
  @CsvSource({"table arp", "table ip6", "ct zone", "type route", "counter"})
  void a_kernel_fails_that_refuses_any_of_the_nodes_rules(String rule) throws IOException {
    programs("", "ip", "bridge", "nft", "conntrack", "dnsmasq", "wg", "modprobe");
    programs("! grep -q '" + rule + "' || { echo Not supported >&2; exit 1; }", "unshare");
    assertThat(text(new MeshNeeds(machine).check()))
        .contains("FAIL kernel no nf_tables (Not supported)", "1 failed");
  }

  @Test
  void a_kernel_that_cannot_be_tried_is_neither_ok_nor_broken() throws IOException {
    programs("", "ip", "bridge", "nft", "conntrack", "dnsmasq");
    programs("echo 'unshare: Operation not permitted' >&2; exit 1", "unshare");
    assertThat(text(new MeshNeeds(machine).check()))
        .contains("unknown kernel", "0 failed")
        .doesNotContain("ok kernel");
  }

  @Test
  void an_unprivileged_container_is_named_if_its_kernel_rewrites_no_header() throws IOException {
    programs("", "ip", "bridge", "nft", "conntrack", "dnsmasq", "wg", "modprobe");
    file("proc/self/uid_map", "         0     100000      65536\n");
    programs("", "unshare");
    assertThat(text(new MeshNeeds(machine).check())).contains("0 failed");

    programs("! grep -q 'saddr set' || { echo Operation not permitted >&2; exit 1; }", "unshare");
    assertThat(text(new MeshNeeds(machine).check()))
        .contains("FAIL kernel this kernel lets no unprivileged container", "--networks local")
        .doesNotContain("modprobe");
  }

  @Test
  void an_enforced_profile_of_dnsmasq_fails_until_the_printed_line_is_typed() throws IOException {
    String profiles = "sys/kernel/security/apparmor/profiles";
    file(profiles, "docker-default (enforce)\ndnsmasq (complain)\n");
    assertThat(text(new MeshNeeds(machine).check())).doesNotContain("AppArmor");

    file(profiles, "docker-default (enforce)\ndnsmasq (enforce)\n");
    Path local = file("etc/apparmor.d/local/usr.sbin.dnsmasq", "# /run/waggle-networks/** r,\n");
    assertThat(text(new MeshNeeds(machine).check()))
        .contains("FAIL programs AppArmor", Confinement.ALLOW_DNSMASQ);

    String first = Confinement.ALLOW_DNSMASQ.substring(0, Confinement.ALLOW_DNSMASQ.indexOf(';'));
    programs(first.replace("/etc/", root + "/etc/"), "typed");
    assertThat(machine.errorOf(List.of("typed"), "")).isEmpty();
    assertThat(local)
        .content()
        .endsWith("\n/run/waggle-networks/** r,\n/run/waggle-networks/*/*.pid rw,\n");
    assertThat(text(new MeshNeeds(machine).check())).doesNotContain("AppArmor");
  }

  @ParameterizedTest
  @CsvSource({
    "-j RETURN, FORWARD -j DOCKER, false, 0 warned",
    "-i eth0 -j DROP, FORWARD -j DOCKER-USER, false, ok firewall",
    "-i eth0 -j DROP, FORWARD -j DOCKER, false, WARN firewall the engine does not jump",
    "-j DROP, FORWARD -j DOCKER-ISOLATION-STAGE-1;FORWARD -j DOCKER-USER, false, FAIL firewall FORWARD accepts",
    "-j DROP, FORWARD -j DOCKER-USER;FORWARD -j DOCKER-FORWARD, false, ok firewall",
    "-j DROP, FORWARD --comment waggle -j DOCKER-USER;FORWARD --comment waggle -j ACCEPT;FORWARD -j DOCKER-USER, false, ok firewall",
    "-j DROP, FORWARD --comment waggle -j ACCEPT;FORWARD -j DOCKER-USER, false, FAIL firewall FORWARD accepts",
    "-i eth0 -j DROP, FORWARD -j DOCKER-USER, true, WARN firewall the engine uses nftables",
  })
  void rules_in_docker_user_that_do_not_or_will_not_work_are_found(
      String rule, String jump, boolean nftables, String said) throws IOException {
    // More than a pipe holds.
    programs(
        "seq 50000; echo '-A %s'; echo '-A DOCKER-USER %s'"
            .formatted(jump.replace(";", "\n-A "), rule),
        "iptables");
    programs(Boolean.toString(nftables), "nft");

    assertThat(text(UserChain.check(machine).stream().toList())).contains(said);
  }

  @ParameterizedTest
  @CsvSource({"ACCEPT, WARN firewall IPv6 clients", "DROP, ok firewall"})
  void rules_in_docker_user_that_ipv6_clients_bypass_are_found(String policy, String said)
      throws IOException {
    programs("echo '-A FORWARD -j DOCKER-USER'; echo '-A DOCKER-USER -j DROP'", "iptables");
    programs("echo '-P INPUT " + policy + "'", "ip6tables");
    Files.writeString(
        Files.createDirectories(root.resolve("proc/77")).resolve("cmdline"),
        "--pid-file=/run/waggle-networks/1/ipv6-TCP-80.pid");

    assertThat(text(UserChain.check(machine).stream().toList())).contains(said);
  }

  @ParameterizedTest
  @CsvSource({
    "false, SILENCE, SILENCE, true",
    "true, UNREACHABLE, UNREACHABLE, true",
    "true, SILENCE, SILENCE, false",
    "false, SILENCE, REFUSED, false"
  })
  void a_machine_that_is_off_is_one_finding_without_firewall_rules(
      boolean heardByManagers, PortReply cluster, PortReply probe, boolean off) {
    NodeId id = new NodeId("b".repeat(25));
    Optional<String> none = Optional.empty();
    NodeRow row =
        new NodeRow(
            id,
            "b",
            2,
            "192.0.2.2",
            none,
            none,
            none,
            heardByManagers,
            List.of(),
            false,
            List.of());
    KnownSwarm swarm =
        new KnownSwarm(
            Optional.empty(),
            List.of(),
            NetworkTable.EMPTY.withNodes(List.of(row)),
            List.of(),
            none);
    PortFindings port =
        new PortFindings("b", new Endpoint("192.0.2.2", 2377), Firewall.UFW, "192.0.2.1");
    List<Finding> each =
        List.of(
            port.listener("cluster port", cluster),
            port.probe(probe),
            port.trafficLost("overlays"),
            port.datagram("tunnel", PortReply.SILENCE, Listens.PERHAPS, Level.WARN));

    List<Finding> merged = SilentMachines.merged(each, swarm);

    if (off) {
      assertThat(merged).hasSize(1);
      assertThat(text(merged))
          .contains("FAIL b nothing answers at 192.0.2.2", "docker node rm b")
          .doesNotContain("ufw");
    } else {
      assertThat(merged).isEqualTo(each);
    }
  }

  @Test
  void forwarding_matters_once_there_is_an_overlay() throws IOException {
    assertThat(text(new MeshNeeds(machine).check())).contains("ok settings");
    file("proc/self/net/dev", "    lo: 0\nwb-abc: 0");
    file("proc/sys/net/netfilter/nf_conntrack_count", "950");
    file("proc/sys/net/netfilter/nf_conntrack_max", "1000");
    assertThat(text(new MeshNeeds(machine).check()))
        .contains("sysctl -w net.ipv4.ip_forward=1", "nf_conntrack_max=2000");
  }

  @Test
  void the_data_path_port_may_be_held_by_the_nodes_own_devices() throws IOException {
    file("proc/self/net/udp", "sl local\n  12: 00000000:12B5 00000000:0000 07");
    OwnPorts ports =
        new OwnPorts(
            machine, new NodeOptions(root, Map.of(), true), KnownSwarm.none(Optional.of("member")));
    assertThat(text(ports.check(true))).contains("WARN ports 4789/udp is in use");
    file("proc/self/net/dev", "wx-abc: 0");
    assertThat(text(ports.check(true))).doesNotContain("4789");
  }

  @Test
  void the_options_of_the_running_node_count_and_one_that_hangs_is_found() throws IOException {
    file("proc/7/cmdline", "java\0-Dwaggle.data.dir=" + root + "2\0-Dwaggle.networks=local\0");
    file("proc/8/cmdline", "java\0-Dwaggle.data.dir=" + root + "\0-Dwaggle.runtime=process\0");
    NodeOptions options = NodeOptions.of(machine, root, Map.of());

    assertThat(options.usesEngine()).isFalse();
    assertThat(options.usesMesh()).isTrue();
    assertThat(text(new RunningNode(options).check(KnownSwarm.none(Optional.empty()))))
        .contains("FAIL node the node does not answer");
  }

  @Test
  void an_error_that_is_not_in_dockers_form_is_reported_by_its_status() {
    Function<String, String> answers =
        request ->
            request.matches("(?s)GET /(_ping|health/ready) .*")
                ? FakeNode.json(200, "{\"checks\":[]}")
                : FakeNode.json(502, "<html>");
    try (FakeNode node = new FakeNode(root.resolve("waggle.sock"), answers)) {
      RunningNode running =
          new RunningNode(NodeOptions.of(machine, node.socket().getParent(), Map.of()));

      assertThat(text(running.check(KnownSwarm.none(Optional.empty()))))
          .contains("the node does not answer properly: status 502");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SILENCE, PERHAPS, UNKNOWN",
    "SILENCE, YES, UNKNOWN",
    "SILENCE, NO, FAIL",
    "REFUSED, NO, OK",
    "REFUSED, YES, FAIL",
    "UNREACHABLE, PERHAPS, FAIL",
    "NOT_SENT, NO, UNKNOWN"
  })
  void silence_on_udp_is_never_ok_and_fails_only_if_an_answer_was_due(
      PortReply echo, Listens listens, Level level) {
    PortFindings verdicts =
        new PortFindings("b", new Endpoint("192.0.2.2", 4789), Firewall.UFW, "192.0.2.1");
    Finding finding = verdicts.datagram("overlays", echo, listens, Level.FAIL);

    assertThat(finding.level()).isEqualTo(level);
    if (level == Level.FAIL) {
      assertThat(finding.remedy())
          .containsExactly("ufw allow proto udp from 192.0.2.1 to any port 4789   # on b");
    }
  }

  @Test
  void probes_tell_an_open_port_from_a_closed_one() throws IOException {
    Endpoint tcp;
    Endpoint udp;
    try (ServerSocket open = new ServerSocket(0, 1, LOOPBACK);
        DatagramSocket bound = new DatagramSocket(0, LOOPBACK)) {
      tcp = Endpoint.of("127.0.0.1:" + open.getLocalPort());
      udp = tcp.withPort(bound.getLocalPort());
      assertThat(Probes.tcp(Optional.empty(), tcp)).isEqualTo(PortReply.ACCEPTED);
    }
    assertThat(Probes.tcp(Optional.empty(), tcp)).isEqualTo(PortReply.REFUSED);
    assertThat(Probes.udp(udp)).isEqualTo(PortReply.REFUSED);
  }

  @Test
  void disks_and_clocks_are_judged() {
    Endpoint manager = Endpoint.of("[2001:db8::1]");
    Instant now = Instant.EPOCH;
    assertThat(
            List.of(
                Disk.evaluate(root, "ext4", 5_000, 3),
                Disk.evaluate(root, "ext4", 5_000, 300),
                Disk.evaluate(root, "tmpfs", 5_000, 0),
                Disk.evaluate(root, "ext4", 100, 3),
                Clocks.evaluate(manager, Duration.ofSeconds(2)),
                Clocks.evaluate(manager, Duration.ofMinutes(-2)),
                Clocks.evaluate(manager, Duration.ofDays(-2)),
                Clocks.evaluate(now.plusSeconds(1), now.plusSeconds(9), now)))
        .map(finding -> finding.level().name())
        .containsExactly("OK", "WARN", "WARN", "FAIL", "OK", "WARN", "FAIL", "FAIL");
    assertThat(manager).hasToString("[2001:db8::1]:2377");
  }

  @Test
  void what_another_node_says_cannot_control_the_terminal() {
    assertThat(text(List.of(Finding.warn("b", "x\u001b[2J\nok y"))))
        .startsWith("WARN b x [2J ok y");
  }

  @Test
  void a_remedy_has_the_family_of_the_address() {
    Endpoint probes = new Endpoint("2001:db8::2", 40_000);

    assertThat(
            new PortFindings("b", probes, Firewall.IPTABLES, "2001:db8::1")
                .probe(Probes.PortReply.SILENCE)
                .remedy()
                .getFirst())
        .startsWith("ip6tables -I INPUT");
    assertThat(
            new PortFindings("b", probes, Firewall.FIREWALLD, "2001:db8::1")
                .probe(Probes.PortReply.SILENCE)
                .remedy()
                .getFirst())
        .contains("family=ipv6 source address=2001:db8::1");
  }
}
