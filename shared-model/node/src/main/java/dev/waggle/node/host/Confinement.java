package dev.waggle.node.host;

import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Detects sandboxes (user namespaces, AppArmor) that keep even root from setting up overlays.
 *
 * @param read the text of a file, by its path without the first slash; empty if it cannot be read
 */
public record Confinement(UnaryOperator<String> read) {
  /** The command that fixes the problem that {@link #dnsmasqProblem} reports. */
  public static final String ALLOW_DNSMASQ =
      "printf '/run/waggle-networks/%s,\\n' '** r' '*/*.pid rw' >>/etc/apparmor.d/local/usr.sbin.dnsmasq;"
          + " apparmor_parser -r /etc/apparmor.d/usr.sbin.dnsmasq";

  /**
   * Why the kernel has refused the nftables rules, if a user namespace is the cause. Only some
   * kernels forbid changing a packet's headers there, so the namespace alone says nothing.
   *
   * @param refusal the trial command's error output, in English
   */
  public Optional<String> explain(KernelTrial trial, String refusal) {
    String map = read.apply("proc/self/uid_map").strip();
    boolean confined = !map.isEmpty() && !map.matches("0\\s+0\\s+4294967295");
    return confined
            && trial.equals(KernelTrial.RULES)
            && refusal.contains("Operation not permitted")
        ? Optional.of(
            "this kernel lets no unprivileged container (LXC, Incus) rewrite packets: use a VM, or"
                + " --networks local if the swarm has only this machine")
        : Optional.empty();
  }

  /** Why the resolvers cannot use their files, if AppArmor forbids it. */
  public Optional<String> dnsmasqProblem() {
    boolean enforced =
        read.apply("sys/kernel/security/apparmor/profiles")
            .lines()
            .anyMatch(line -> line.matches("(/usr/\\S*/)?dnsmasq \\((enforce|kill)\\)"));
    boolean allowed =
        Stream.of("etc/apparmor.d/usr.sbin.dnsmasq", "etc/apparmor.d/local/usr.sbin.dnsmasq")
            .flatMap(file -> read.apply(file).lines())
            .anyMatch(line -> line.matches("[^#]*/waggle-networks/.*"));
    return enforced && !allowed
        ? Optional.of("AppArmor keeps dnsmasq from /run/waggle-networks")
        : Optional.empty();
  }
}
