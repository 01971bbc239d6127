package dev.waggle.cli.doctor;

import static dev.waggle.cli.doctor.Reachability.BRIDGE;

import dev.waggle.cli.doctor.Finding.Level;
import dev.waggle.model.meta.ShellWord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A probe packet that a local firewall dropped, parsed from {@code nft monitor trace}.
 *
 * @param table the nftables family and table, such as {@code ip filter}
 * @param rule the rule that dropped the packet; empty if the chain's policy did
 */
record DroppedPacket(String table, String chain, Optional<String> rule, String packet) {
  private static final Pattern LINE =
      Pattern.compile(
          "trace id (\\S+) (\\S+ \\S+) (\\S+) (?:packet: (.*)|rule (.*) \\(verdict drop\\).*|policy drop.*)");
  private static final Pattern FRAME =
      Pattern.compile(" (ip6?) saddr (\\S+) .* udp dport ([0-9]+)");

  private static final String FROM_BRIDGES = "iifname \"wb-*\"";
  private static final String TO_BRIDGES = "oifname \"wb-*\"";
  private static final String ZONE = "--zone=trusted --add-interface=wb-+";

  /** Port 0, where the host refuses other machines' probes, and the DNS resolvers' ports. */
  private static final String HOST_PORTS = "0,61053-65535";

  static List<DroppedPacket> parse(List<String> trace) {
    Map<String, String> packets = new HashMap<>();
    List<DroppedPacket> dropped = new ArrayList<>();
    for (String text : trace) {
      Matcher line = LINE.matcher(text);
      if (!line.matches()) {
        continue;
      }
      if (line.group(4) != null) {
        packets.put(line.group(1), line.group(4));
      } else if (!line.group(2).endsWith(" waggle")) {
        dropped.add(
            new DroppedPacket(
                line.group(2),
                line.group(3),
                Optional.ofNullable(line.group(5))
                    .map(rule -> rule.replaceAll("counter packets \\d+ bytes \\d+ ", "")),
                packets.getOrDefault(line.group(1), "")));
      }
    }
    return dropped;
  }

  Finding finding() {
    Matcher frame = FRAME.matcher(packet);
    if (!packet.startsWith("iif \"wb-") && frame.find()) {
      return tunnelFinding(frame.group(1), frame.group(2), frame.group(3));
    }
    return packet.contains(" daddr " + BRIDGE + " ") ? dnsFinding() : forwardingFinding();
  }

  private Finding tunnelFinding(String family, String from, String port) {
    return finding(
        Level.FAIL,
        "overlay traffic from " + from,
        List.of(nft(family + " saddr " + from + " udp dport " + port)),
        List.of("-s " + from + " -p udp --dport " + port),
        PortFindings.acceptOption("udp", from, port));
  }

  private Finding dnsFinding() {
    String match =
        "-i wb-+ -d " + BRIDGE + " -m multiport --dports " + HOST_PORTS.replace('-', ':');
    return finding(
        Level.FAIL,
        "the containers' DNS queries",
        List.of(
            nft(
                "%s ip daddr %s meta l4proto { tcp, udp } th dport { %s }"
                    .formatted(FROM_BRIDGES, BRIDGE, HOST_PORTS))),
        List.of("-p udp " + match, "-p tcp " + match),
        ZONE);
  }

  /** A drop rule may be deliberate, so the remedy exempts only traffic between overlays. */
  private Finding forwardingFinding() {
    List<String> forNft =
        rule.isPresent()
            ? List.of(nft(FROM_BRIDGES + " " + TO_BRIDGES))
            : List.of(
                nft(FROM_BRIDGES),
                nft(TO_BRIDGES + " ct state established,related"),
                nft(TO_BRIDGES + " ct status dnat") + "   # opens all published ports");
    return finding(
        rule.isPresent() ? Level.WARN : Level.FAIL,
        "traffic on overlay networks",
        forNft,
        List.of("-i wb-+ -o wb-+"),
        ZONE);
  }

  private String nft(String match) {
    return "nft "
        + ShellWord.argument(
            String.join(
                " ", rule.isEmpty() ? "add" : "insert", "rule", table, chain, match, "accept"));
  }

  private Finding finding(
      Level level,
      String what,
      List<String> forNft,
      List<String> forIptables,
      String forFirewalld) {
    String text =
        "%s of chain %s in table %s drops %s"
            .formatted(
                rule.map(one -> "the rule '" + one + "'").orElse("the policy"), chain, table, what);
    List<String> remedy = forNft;
    if (table.endsWith(" firewalld")) {
      remedy = List.of(PortFindings.firewallCmd(forFirewalld));
    } else if (table.matches("ip6? filter") && !chain.matches("input|forward")) {
      String insert = table.replace(" filter", "tables -I ") + ShellWord.argument(chain);
      remedy = forIptables.stream().map(match -> insert + " " + match + " -j ACCEPT").toList();
    }
    return new Finding(level, TaskPaths.SUBJECT, text, remedy);
  }
}
