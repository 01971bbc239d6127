package dev.waggle.cli.doctor;

import java.util.List;
import java.util.Optional;

/**
 * Checks that the operator's rules in {@code DOCKER-USER} apply. An engine with the nftables
 * backend creates no jump to that chain, and a leftover jump lasts only until the next boot.
 */
final class UserChain {
  private static final String FIREWALL = "firewall";

  /** Ignores Waggle's own jump, which covers only its networks and only while the node runs. */
  private static final String JUMP = "-A (?!.*--comment waggle ).* -[jg] DOCKER-USER";

  private static final String ADVICE =
      ": move them to nftables (reference/networking.md, Closing a published port)";

  private UserChain() {}

  /** Returns empty if the chain has no rules, or this user may not list them. */
  static Optional<Finding> check(Machine machine) {
    List<String> rules = machine.output(List.of("iptables", "-w", "-S")).lines().toList();
    if (rules.stream().noneMatch(rule -> rule.matches("-A DOCKER-USER (?!-j RETURN$).*"))) {
      return Optional.empty();
    }
    if (rules.stream().noneMatch(rule -> rule.matches(JUMP))) {
      return Optional.of(
          Finding.warn(
              FIREWALL,
              "the engine does not jump to DOCKER-USER, so its rules close no port of its own containers"
                  + ADVICE,
              "iptables -I FORWARD -j DOCKER-USER   # until the next boot"));
    }
    if (acceptsEarlier(rules)) {
      return Optional.of(
          Finding.fail(
              FIREWALL,
              "FORWARD accepts published ports before it jumps to DOCKER-USER, so a closed port may be open",
              "iptables -I FORWARD -j DOCKER-USER"));
    }
    if (isOpenToIpv6(machine)) {
      return Optional.of(
          Finding.warn(
              FIREWALL,
              "IPv6 clients of published ports bypass the rules in DOCKER-USER, and ip6tables has none in INPUT (reference/networking.md, Closing a published port)",
              "waggle settings ipv6=off   # on a manager, unless the ports are to be open"));
    }
    boolean engineUsesNftables =
        machine.errorOf(List.of("nft", "list", "table", "ip", "docker-bridges"), "").isEmpty();
    return Optional.of(
        engineUsesNftables
            ? Finding.warn(
                FIREWALL,
                "the engine uses nftables, so the rules in DOCKER-USER end with the next boot,"
                    + " unless you have saved the jump to them"
                    + ADVICE,
                "iptables -S DOCKER-USER")
            : Finding.ok(FIREWALL, "the rules in DOCKER-USER are in effect"));
  }

  private static boolean acceptsEarlier(List<String> rules) {
    List<String> forward = rules.stream().filter(rule -> rule.startsWith("-A FORWARD ")).toList();
    List<String> earlier = forward.stream().takeWhile(rule -> !rule.matches(JUMP)).toList();
    return earlier.size() < forward.size()
        && earlier.stream()
            // An ACCEPT is fine if a rule with the same match jumps to DOCKER-USER.
            .filter(rule -> !earlier.contains(rule.replaceFirst("\\S+$", "DOCKER-USER")))
            .anyMatch(rule -> rule.matches(".* (-j DOCKER\\S*|--comment waggle -j ACCEPT)"));
  }

  private static boolean isOpenToIpv6(Machine machine) {
    return machine
            .processes()
            .anyMatch(process ->
                machine
                    .read(process + "/cmdline")
                    .matches("(?s).*--pid-file=/run/waggle-networks/[^/]+/ipv6-.*"))
        && machine
            .output(List.of("ip6tables", "-w", "-S", "INPUT"))
            .strip()
            .equals("-P INPUT ACCEPT");
  }
}
