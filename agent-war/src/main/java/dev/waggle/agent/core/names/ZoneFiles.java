package dev.waggle.agent.core.names;

import dev.waggle.agent.core.names.NetworkNames.Claim;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/** Formats names as the files that {@code dnsmasq} reads. */
public final class ZoneFiles {
  private static final int ADDRESSES_OF_A_PART = 8;
  private static final int MAX_PARTS = 8_192;

  /** The most IPv6 addresses of one name that fit a DNS message. */
  private static final int MAX_IPV6_ADDRESSES = 2_000;

  private final Map<String, List<Claim>> answers;
  private final Function<String, Optional<String>> reverse;
  private final List<String> subnets;
  private final List<Ipv6Pool> ipv6;

  ZoneFiles(
      Map<String, List<Claim>> answers,
      Function<String, Optional<String>> reverse,
      List<String> subnets,
      List<Ipv6Pool> ipv6) {
    this.ipv6 = ipv6;
    this.answers = answers;
    this.reverse = reverse;
    this.subnets = subnets;
  }

  /** Returns all names in the format of {@code /etc/hosts}. */
  public String hosts() {
    return hosts(_ -> 0, _ -> true).getOrDefault(0, "");
  }

  /** Returns {@link #hosts()} split into numbered parts, so that one task changes only one. */
  public Map<Integer, String> parts() {
    return parts(_ -> true);
  }

  Map<Integer, String> parts(IntPredicate wanted) {
    return hosts(ZoneFiles::part, wanted);
  }

  /**
   * Returns the part that holds an address's lines. The size is a trade-off: dnsmasq searches all
   * names for each line of a changed file, and all other files for each file.
   */
  static int part(String ip) {
    return (int) (Ipv4.parse(ip).orElse(0) / ADDRESSES_OF_A_PART % MAX_PARTS);
  }

  /** Returns the addresses of a name with these winning claims. */
  static List<String> addresses(List<Claim> winners) {
    return winners.size() == 1
        ? winners.getFirst().addresses()
        : winners.stream()
            .flatMap(claim -> claim.addresses().stream())
            .limit(NetworkNames.MAX_ADDRESSES)
            .toList();
  }

  private Map<Integer, String> hosts(ToIntFunction<String> partOf, IntPredicate wanted) {
    Map<Integer, StringBuilder> reverseNames = new TreeMap<>();
    Map<Integer, StringBuilder> others = new TreeMap<>();
    answers.forEach((name, claims) -> {
      int ipv6Left = MAX_IPV6_ADDRESSES;
      for (String ip : addresses(claims)) {
        int part = partOf.applyAsInt(ip);
        if (wanted.test(part)) {
          // The first name of an address is the answer to a reverse lookup.
          StringBuilder text =
              (reverse.apply(ip).filter(name::equals).isPresent() ? reverseNames : others)
                  .computeIfAbsent(part, _ -> new StringBuilder());
          text.append(ip).append(' ').append(name).append('\n');
          for (Ipv6Pool pool : ipv6) {
            if (ipv6Left > 0 && pool.maps(ip)) {
              ipv6Left--;
              text.append(pool.address(ip)).append(' ').append(name).append('\n');
            }
          }
        }
      }
    });
    Map<Integer, String> parts = new TreeMap<>();
    reverseNames.forEach((part, text) -> parts.put(part, text.toString()));
    others.forEach((part, text) -> parts.merge(part, text.toString(), String::concat));
    return parts;
  }

  /**
   * Returns the {@code --servers-file} lines that keep names without a current address local. For a
   * resolver that filters AAAA queries by itself.
   */
  public String withoutAddress() {
    StringBuilder text = new StringBuilder();
    answers.forEach((name, claims) -> {
      if (claims.stream().allMatch(claim -> claim.addresses().isEmpty())) {
        appendLocalOnly(text, name, claims);
      }
    });
    return text.toString();
  }

  /**
   * Returns the lines that stop a forwarding resolver from forwarding queries of any type for known
   * names. An unresponsive nameserver would make those slow.
   *
   * @param singleWords whether unknown names without a dot are forwarded
   * @param domains whether the other records of a user's name with a dot are forwarded
   */
  public String localOnlyLines(boolean singleWords, boolean domains) {
    StringBuilder text = new StringBuilder(singleWords || subnets.isEmpty() ? "" : "server=//\n");
    subnets.forEach(subnet -> text.append("rev-server=").append(subnet).append('\n'));
    answers.forEach((name, claims) -> {
      boolean isDomain =
          claims.stream().anyMatch(claim -> claim.chosenByUser() && !claim.addresses().isEmpty());
      if (name.indexOf('.') > 0 ? !(domains && isDomain) : singleWords) {
        appendLocalOnly(text, name, claims);
      }
    });
    return text.toString();
  }

  private static void appendLocalOnly(StringBuilder text, String name, List<Claim> claims) {
    text.append("server=/").append(name).append("/\n");
    // That line covers all names below it, too: a service "app" would hide a top-level domain.
    if (claims.stream().anyMatch(Claim::chosenByUser)) {
      text.append("server=/*.").append(name).append("/#\n");
    }
  }
}
