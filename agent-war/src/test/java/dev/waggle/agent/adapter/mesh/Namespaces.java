package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.net.Ipv4;
import dev.waggle.protocol.network.MemberRow;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Machines and tasks as isolated network namespaces. Each runs {@code peer.py}, which is both a
 * server and a client.
 */
final class Namespaces implements AutoCloseable {
  private final String prefix = "mesh" + ProcessHandle.current().pid();
  private final List<String> made = new ArrayList<>();
  private final Map<String, Process> peers = new HashMap<>();

  Namespaces() {
    add("hub");
    sh("hub", "ip link add hub up type bridge; sysctl -qw net.bridge.bridge-nf-call-iptables=0");
  }

  String name(String of) {
    return prefix + of;
  }

  /** Adds {@code hostN} at 10.71.0.N and 10.71.0.10N, with strict rp_filter and FORWARD DROP. */
  void machine(int number) {
    String host = "host" + number;
    add(host);
    sh(
        "hub",
        "ip link add %s up master hub type veth peer name eth0 netns %s"
            .formatted(host, name(host)));
    sh(
        host,
        """
        ip address add 10.71.0.%1$d/24 dev eth0; ip address add 10.71.0.10%1$d/24 dev eth0
        ip link set eth0 up; iptables -P FORWARD DROP
        sysctl -qw net.ipv4.conf.all.rp_filter=1 net.bridge.bridge-nf-call-iptables=0
        """
            .formatted(number));
    startPeer(host);
  }

  /** Adds {@code desk}, a LAN computer with these addresses, and the machines' routes to it. */
  void desk(List<String> addresses, List<String> machines) {
    add("desk");
    sh("hub", "ip link add desk up master hub type veth peer name eth0 netns " + name("desk"));
    sh("desk", "ip link set eth0 up");
    for (String address : addresses) {
      sh("desk", "ip address add " + address + "/32 dev eth0");
      machines.forEach(host -> sh(host, "ip route add " + address + " dev eth0"));
    }
    sh("desk", "ip route add 10.71.0.0/24 dev eth0");
    startPeer("desk");
  }

  /** Adds a container on a local bridge network, like the one of a Compose project. */
  void project(String host, String bridge) {
    add("project");
    sh(
        host,
        """
        ip link add %1$s up type bridge; ip address add 172.20.0.1/24 dev %1$s
        ip link add project up master %1$s type veth peer name eth0 netns %2$s
        """
            .formatted(bridge, name("project")));
    sh(
        "project",
        "ip link set eth0 up; ip address add 172.20.0.2/24 dev eth0; ip route add default via 172.20.0.1");
    startPeer("project");
  }

  /** Connects a task to its machine's bridges. Its last network has the default route. */
  void plug(MemberRow member, String host) {
    String task = member.names().getFirst();
    if (!made.contains(task)) {
      add(task);
      startPeer(task);
    }
    for (MemberRow.Address address : member.addresses()) {
      String device = task + address.network().value().charAt(0);
      sh(
          host,
          "ip link del %1$s || true; ip link add %1$s up mtu 1450 master %2$s type veth peer name %1$s netns %3$s"
              .formatted(device, Devices.bridge(address.network()), name(task)));
      sh(
          task,
          "ip link set %1$s address %2$s mtu 1450 up; ip address add %3$s/24 dev %1$s; ip route replace default via %4$s"
              .formatted(
                  device,
                  address.mac().orElse(Ipv4.mac(address.ip())),
                  address.ip(),
                  gateway(address)));
    }
  }

  static String gateway(MemberRow.Address address) {
    return address.ip().replaceFirst("[0-9]+$", "1");
  }

  static String resource(String name) throws IOException {
    try (InputStream file = Namespaces.class.getResourceAsStream("/mesh/" + name)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  String sh(String in, String script) {
    return Programs.run(List.of("nsenter", "--net=/run/netns/" + name(in), "sh", "-ec", script), "")
        .orThrow()
        .strip();
  }

  /** Returns the pid of a process in the namespace. */
  long pid(String in) {
    return peers.get(in).pid();
  }

  /** Runs a command of {@code peer.py} in a namespace and returns its output. */
  String peer(String in, String command) {
    try {
      Process peer = peers.get(in);
      peer.outputWriter(StandardCharsets.UTF_8).append(command).append('\n').flush();
      return peer.inputReader(StandardCharsets.UTF_8).readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the programs of this name in one of these namespaces; all for an empty name. */
  void kill(String in, String program) {
    Programs.run("ip netns pids " + name(in))
        .out()
        .lines()
        .filter(pid -> HostFiles.read(Path.of("/proc", pid, "comm")).startsWith(program))
        .forEach(
            pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly));
  }

  @Override
  public void close() {
    for (String one : made) {
      kill(one, "");
      Programs.run("ip netns del " + name(one));
    }
  }

  private void add(String one) {
    Programs.run("ip netns add " + name(one)).orThrow();
    made.add(one);
    sh(one, "ip link set lo up");
  }

  private void startPeer(String in) {
    try {
      peers.put(
          in,
          new ProcessBuilder(
                  "nsenter",
                  "--net=/run/netns/" + name(in),
                  "python3",
                  "-uc",
                  resource("peer.py"),
                  in)
              .redirectErrorStream(true)
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(peer(in, "ask 127.0.0.1 80")).startsWith(in);
  }
}
