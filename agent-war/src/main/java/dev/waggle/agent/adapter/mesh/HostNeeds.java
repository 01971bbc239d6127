package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.SampleRules;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.node.Confinement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a host must have for the mesh. It is tried in a network namespace that ends with the trial.
 */
final class HostNeeds {
  static final Confinement CONFINEMENT =
      new Confinement(file -> HostFiles.read(Path.of("/", file)));

  private static final int NET_ADMIN = 12;
  private static final int SYS_ADMIN = 21;

  /** Programs with Debian's packages. */
  private static final Map<String, String> PROGRAMS =
      new TreeMap<>(
          Map.of(
              "ip",
              "iproute2",
              "bridge",
              "iproute2",
              "nft",
              "nftables",
              "conntrack",
              "conntrack",
              "dnsmasq",
              "dnsmasq-base"));

  private HostNeeds() {}

  /** What is missing, and what to type. */
  static Optional<String> lack() {
    return lack(hasCapability(NET_ADMIN), program -> Programs.find(program).isPresent())
        .or(
            () ->
                refusal("ip", "link add trial type vxlan id 1 dstport 4789", "")
                    .map(
                        why ->
                            "overlay networks need the kernel's VXLAN ("
                                + why
                                + "): modprobe vxlan"))
        .or(
            () ->
                refusal("nft", "-f -", SampleRules.script()).map(why -> noRules(why, CONFINEMENT)));
  }

  static String noRules(String why, Confinement confinement) {
    return confinement
        .ofRules(why)
        .map(cause -> "no overlay networks: " + cause)
        .orElse(
            "overlay networks need the kernel's nftables modules ("
                + why
                + "): modprobe nf_tables");
  }

  static Optional<String> lack(boolean privileged, Predicate<String> installed) {
    if (!privileged) {
      // docker service ps shows only the first 30 characters.
      return Optional.of(
          "ports need root or Docker, and so do networks: start the node as root, or beside a"
              + " Docker Engine with --networks local. Without either, use"
              + " --publish mode=host,published=N,target=N");
    }
    List<Map.Entry<String, String>> missing =
        PROGRAMS.entrySet().stream().filter(one -> !installed.test(one.getKey())).toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "overlay networks need "
                + missing.stream().map(Map.Entry::getKey).collect(Collectors.joining(", "))
                + ": apt-get install "
                + missing.stream()
                    .map(Map.Entry::getValue)
                    .distinct()
                    .collect(Collectors.joining(" ")));
  }

  static boolean kernelHasWireGuard() {
    return refusal("ip", "link add trial type wireguard", "").isEmpty();
  }

  /** The kernel is asked, and nothing is committed. */
  static boolean kernelHasTimeouts() {
    return Programs.run("nft --check -f -", SampleRules.timeout()).isWell();
  }

  /**
   * Not before a network is needed: the module sends the frames of all bridges to the firewall.
   *
   * @throws NetworkFailure if it is not to be had
   */
  static void loadBridgeFilter() {
    if (!Files.exists(Path.of("/proc/sys/net/bridge"))
        && (Programs.find("modprobe").isEmpty()
            || !Programs.run("modprobe br_netfilter").isWell())) {
      throw new NetworkFailure(
          "overlay networks need the kernel's bridge filter: modprobe br_netfilter");
    }
  }

  /** Where no trial is possible, the first network shows what is missing. */
  private static Optional<String> refusal(String program, String arguments, String input) {
    if (!hasCapability(SYS_ADMIN) || Programs.find("unshare").isEmpty()) {
      return Optional.empty();
    }
    List<String> command = new ArrayList<>(List.of("unshare", "--net", Programs.path(program)));
    command.addAll(List.of(arguments.split(" ")));
    Programs.Ended trial = Programs.run(command, input);
    return trial
        .err()
        .lines()
        .findFirst()
        .filter(line -> !trial.isWell() && !line.startsWith("unshare:"));
  }

  private static boolean hasCapability(int bit) {
    String label = "CapEff:";
    return HostFiles.read(Path.of("/proc/self/status"))
        .lines()
        .filter(line -> line.startsWith(label))
        .anyMatch(
            line ->
                (Long.parseUnsignedLong(line.substring(label.length()).strip(), 16) >> bit & 1)
                    == 1);
  }
}
