package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.Machines;
import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.PeerChecks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The tunnel of encrypted networks. The node's private key never leaves its data directory.
 * WireGuard itself changes the keys of the traffic every two minutes.
 */
final class WireGuard {

  /** What VXLAN adds to a packet, in bytes. */
  private static final int VXLAN_OVERHEAD = 50;

  private final Path keyFile;
  private Optional<String> publicKey = Optional.empty();
  private Optional<Boolean> inKernel = Optional.empty();
  private Optional<Setup> appliedSetup = Optional.empty();

  /**
   * @param peers by their public keys
   */
  private record Setup(String device, String address, int mtu, Map<String, Peer> peers) {}

  private record Peer(String endpoint, String allowedIps) {}

  WireGuard(Path keyFile) {
    this.keyFile = keyFile;
  }

  /** Returns the public key, creating the key pair if needed; empty without WireGuard. */
  Optional<String> publicKey() {
    if (!Files.exists(keyFile)) {
      publicKey = Optional.empty();
    }
    if (publicKey.isEmpty() && isInstalled()) {
      Programs.ExitResult derived = Programs.run("wg pubkey", HostFiles.read(keyFile));
      publicKey =
          Optional.of(
              (derived.succeeded() ? derived : Programs.run("wg pubkey", newKey()))
                  .orThrow()
                  .strip());
    }
    return publicKey;
  }

  /**
   * Creates, updates or removes the tunnel to match the plan.
   *
   * @throws NetworkFailure if a tunnel is needed and cannot be set up
   */
  void reconcile(MeshPlan plan, boolean repair) {
    OptionalInt mtu =
        plan.networks().stream().filter(NetworkRow::encrypted).mapToInt(NetworkRow::mtu).max();
    if (mtu.isEmpty() || plan.machines().others().isEmpty()) {
      if (repair || appliedSetup.isPresent()) {
        remove();
      }
      return;
    }
    NodeRow self = plan.machines().here();
    if (publicKey().isEmpty()) {
      throw new NetworkFailure(HostNeeds.wireGuardAdvice(isInKernel()));
    }
    if (!publicKey.equals(self.tunnelKey())) {
      throw new NetworkFailure(
          "other machines do not know this node's WireGuard key: wait for a leader, and run only one node on this machine");
    }
    Setup wanted =
        new Setup(
            Devices.tunnel(self.id()),
            Machines.tunnelAddress(self),
            mtu.getAsInt() + VXLAN_OVERHEAD,
            peers(plan.machines()));
    if (repair || !appliedSetup.equals(Optional.of(wanted))) {
      appliedSetup = Optional.empty();
      setUp(wanted);
      appliedSetup = Optional.of(wanted);
    }
  }

  Optional<String> device() {
    return appliedSetup
        .map(Setup::device)
        .or(() -> HostScanner.devices(Devices.TUNNELS).stream().findFirst());
  }

  void remove() {
    appliedSetup = Optional.empty();
    HostScanner.devices(Devices.TUNNELS).forEach(device -> Programs.run("ip link del " + device));
  }

  private void setUp(Setup wanted) {
    String device = wanted.device();
    if (!HostScanner.devices(Devices.TUNNELS).contains(device)) {
      remove();
      if (!Programs.run("ip link add " + device + " type wireguard").succeeded()) {
        Programs.run(List.of("setsid", "--wait", Programs.path("wireguard-go"), device), "")
            .orThrow();
      }
    }
    configure(wanted);
    Programs.run(
            "ip -batch -",
            "address replace %1$s/16 dev %2$s\nlink set %2$s mtu %3$s up\n"
                .formatted(wanted.address(), device, wanted.mtu()))
        .orThrow();
  }

  /** Sets only what differs: a port or a peer that is set again loses packets meanwhile. */
  private void configure(Setup wanted) {
    List<String[]> dump =
        Programs.run("wg show " + wanted.device() + " dump")
            .orThrow()
            .lines()
            .map(line -> line.split("\t"))
            .toList();
    List<String> change = new ArrayList<>();
    String port = String.valueOf(PeerChecks.TUNNEL_PORT);
    if (!publicKey.equals(Optional.of(dump.getFirst()[1])) || !port.equals(dump.getFirst()[2])) {
      // Pass the key on stdin: AppArmor confines wg to its own directory.
      change.addAll(List.of("private-key", "/dev/stdin", "listen-port", port));
    }
    Map<String, Peer> found = new HashMap<>();
    dump.stream().skip(1).forEach(line -> found.put(line[0], new Peer(line[2], line[3])));
    found.keySet().stream()
        .filter(key -> !wanted.peers().containsKey(key))
        .forEach(key -> change.addAll(List.of("peer", key, "remove")));
    wanted
        .peers()
        .forEach((key, peer) -> {
          if (!peer.equals(found.get(key))) {
            change.addAll(
                List.of(
                    "peer", key, "endpoint", peer.endpoint(), "allowed-ips", peer.allowedIps()));
          }
        });
    if (!change.isEmpty()) {
      change.addAll(0, List.of("wg", "set", wanted.device()));
      Programs.run(change, HostFiles.read(keyFile)).orThrow();
    }
  }

  private static Map<String, Peer> peers(Machines machines) {
    Map<String, Peer> peers = new HashMap<>();
    for (NodeRow other : machines.others()) {
      other
          .tunnelKey()
          .ifPresent(key ->
              peers.put(
                  key,
                  new Peer(
                      new HostAndPort(other.address(), String.valueOf(PeerChecks.TUNNEL_PORT))
                          .toString(),
                      Machines.tunnelAddress(other) + "/32")));
    }
    return peers;
  }

  private boolean isInstalled() {
    return Programs.find("wg").isPresent()
        && (Programs.find("wireguard-go").isPresent() || isInKernel());
  }

  private boolean isInKernel() {
    inKernel = inKernel.or(() -> Optional.of(HostNeeds.kernelHasWireGuard()));
    return inKernel.orElseThrow();
  }

  private String newKey() {
    String key = Programs.run("wg genkey").orThrow();
    try {
      Files.deleteIfExists(keyFile);
      Files.createFile(
          keyFile,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(keyFile, key, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      return key;
    } catch (IOException e) {
      throw new NetworkFailure("cannot write " + keyFile + ": " + e, e);
    }
  }
}
