package dev.waggle.agent.core.names;

import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.mesh.NameRules;
import dev.waggle.agent.core.network.Devices;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * DNS rules for a container that has just started and has no {@link DnsRedirect} yet. Its engine
 * forwards its queries to the host's nameservers, from the host or from one of its own bridges. The
 * source no longer identifies the container, so the rules match the queried name.
 *
 * @param ports the port of the resolver for each name
 * @param senders the starting containers' overlay addresses; on overlays only they are matched
 */
public record FirstLookups(SortedMap<String, Integer> ports, SortedSet<String> senders) {
  public static final FirstLookups NONE = new FirstLookups(new TreeMap<>(), new TreeSet<>());

  /** An nft script that removes the rules, if they exist. */
  public static final String REMOVAL =
      "add table ip waggle_lookups\ndelete table ip waggle_lookups\n";

  /** Each name costs a rule. */
  private static final int MAX_NAMES = 1_000;

  /** The headers of UDP and DNS come before the name. */
  private static final int NAME_OFFSET = 8 + 12;

  /** The most bytes that nftables compares in one match. */
  private static final int CHUNK = 16;

  public FirstLookups {
    ports = new TreeMap<>(ports);
    senders = new TreeSet<>(senders);
  }

  /**
   * @param resolvers the ports of the running resolvers
   */
  static FirstLookups of(
      Collection<NameView> views,
      List<String> senders,
      DnsCatalog catalog,
      Map<NameView, Integer> resolvers) {
    SortedMap<String, Integer> names = new TreeMap<>();
    for (NameView view : views) {
      Integer port = resolvers.get(view);
      if (port != null) {
        catalog.zone(view).names().stream()
            .filter(FirstLookups::getsRule)
            .takeWhile(_ -> names.size() < MAX_NAMES)
            .forEach(name -> names.putIfAbsent(name, port));
      }
    }
    return new FirstLookups(names, new TreeSet<>(senders));
  }

  /**
   * Whether the name gets a rule. Domains do not, even as aliases: the host must still resolve them
   * externally. Container ids do not, because they are never a first lookup.
   */
  private static boolean getsRule(String name) {
    return name.matches("(tasks\\.)?[a-z0-9_-]{1,63}") && !name.matches("[0-9a-f]{12}");
  }

  public String rules() {
    if (ports.isEmpty()) {
      return REMOVAL;
    }
    StringBuilder names = new StringBuilder();
    for (Map.Entry<String, Integer> name : ports.entrySet()) {
      names.append(
          "    udp dport 53 %sdnat to %s:%s\n"
              .formatted(match(name.getKey()), MeshDevices.HOST, name.getValue()));
    }
    // Until a restart, a container's queries go through the DNS redirect of its present run.
    String ofSenders =
        senders.stream()
            .map(ip ->
                "    udp dport 53 iifname \"%s*\" ip saddr %s ip dscp != %s jump names\n"
                    .formatted(Devices.BRIDGES, ip, NameRules.DNS_REDIRECT_DSCP))
            .collect(Collectors.joining());
    return REMOVAL
        + """
        table ip waggle_lookups {
          chain names {
        %s  }
          chain out {
            type nat hook output priority -111;
            udp dport 53 meta skuid 0 jump names
          }
          chain pre {
            type nat hook prerouting priority -111;
            udp dport 53 iifname "docker0" jump names
            udp dport 53 iifname "br-*" jump names
        %s  }
        }
        """
            .formatted(names, ofSenders);
  }

  private static String match(String name) {
    StringBuilder labels = new StringBuilder();
    for (String label : (name + ".").split("\\.", -1)) {
      labels.append((char) label.length()).append(label);
    }
    byte[] wire = labels.toString().getBytes(StandardCharsets.US_ASCII);
    StringBuilder match = new StringBuilder();
    for (int from = 0; from < wire.length; from += CHUNK) {
      int to = Math.min(wire.length, from + CHUNK);
      match.append(
          "@th,%s,%s 0x%s "
              .formatted(
                  8 * (NAME_OFFSET + from),
                  8 * (to - from),
                  HexFormat.of().formatHex(wire, from, to)));
    }
    return match.toString();
  }
}
