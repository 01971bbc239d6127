package dev.waggle.node.host;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A family of Linux distributions, and what to type there to install a program. */
public enum Distribution {
  /** Debian 12 and Ubuntu. */
  DEBIAN,
  /** From Debian 13 on, the docker command has its own package. */
  DEBIAN_13,
  /** RHEL, its clones and Fedora. */
  RED_HAT,
  OTHER;

  /**
   * @param read returns the text of a file below the root, or an empty text
   */
  public static Distribution of(UnaryOperator<String> read) {
    List<String> release =
        read.apply("etc/os-release").replaceAll("[\"']", "").lines().map(String::strip).toList();
    Predicate<String> has = pattern -> release.stream().anyMatch(line -> line.matches(pattern));
    // Testing and unstable have no version.
    if (has.test("ID=debian") && !has.test("VERSION_ID=1[0-2]")) {
      return DEBIAN_13;
    }
    if (has.test("ID(_LIKE)?=.*\\b(debian|ubuntu)\\b.*")) {
      return DEBIAN;
    }
    return has.test("ID(_LIKE)?=.*\\b(rhel|fedora)\\b.*") ? RED_HAT : OTHER;
  }

  /** The command that installs these programs. */
  public String install(List<String> programs) {
    String packages =
        programs.stream().map(this::packageOf).distinct().collect(Collectors.joining(" "));
    return switch (this) {
      // Skip recommended packages, because WireGuard's would install a kernel.
      case DEBIAN, DEBIAN_13 ->
          "apt-get install "
              + (packages.contains("wireguard") ? "--no-install-recommends " : "")
              + packages;
      case RED_HAT ->
          "dnf install "
              + packages
              + (packages.contains("docker") ? "   # after you add Docker's repository" : "");
      case OTHER -> "use your package manager to install " + packages;
    };
  }

  private String packageOf(String program) {
    return switch (program) {
      case "ip", "bridge" -> choose("iproute2", "iproute", "iproute2");
      case "nft" -> "nftables";
      case "conntrack" -> choose("conntrack", "conntrack-tools", "conntrack-tools");
      case "dnsmasq" -> choose("dnsmasq-base", "dnsmasq", "dnsmasq");
      case "wg" -> "wireguard-tools";
      case "dockerd" -> choose("docker.io", "docker-ce", "docker");
      case "docker" ->
          this == DEBIAN_13 ? "docker-cli" : choose("docker.io", "docker-ce-cli", "docker");
      default -> program;
    };
  }

  private String choose(String debian, String redHat, String upstream) {
    return switch (this) {
      case DEBIAN, DEBIAN_13 -> debian;
      case RED_HAT -> redHat;
      case OTHER -> upstream;
    };
  }
}
