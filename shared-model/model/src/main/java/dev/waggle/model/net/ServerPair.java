package dev.waggle.model.net;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The second and third nameserver of a container. The engine queries only three servers, and the
 * swarm's resolver takes one place. So one relay address on the host forwards to both. They stay in
 * {@code Dns} after the relay, where the engine ignores them and the node can read them back.
 */
public record ServerPair(String second, String third) {
  private static final long FIRST_ADDRESS = Ipv4.number("169.254.192.0");
  private static final int ADDRESSES = 8_192;

  /** Returns the pair from a user's nameservers, or empty if there are fewer than three. */
  public static Optional<ServerPair> of(List<String> servers) {
    return servers.size() < 3
        ? Optional.empty()
        : Optional.of(new ServerPair(servers.get(1), servers.get(2)));
  }

  /** The pair whose relay is in the {@code Dns} of a container. */
  public static Optional<ServerPair> fromDns(List<String> dns) {
    return of(dns.stream().skip(2).toList())
        .filter(pair -> pair.relay().equals(dns.get(2)) && pair.canBeRelayed(List.of()));
  }

  public static List<String> withoutRelay(List<String> dns) {
    List<String> others = new ArrayList<>(dns);
    fromDns(dns).ifPresent(pair -> others.remove(pair.relay()));
    return others;
  }

  /** The relay's address, not unique. Containers store it, so the formula must never change. */
  public String relay() {
    CRC32 sum = new CRC32();
    sum.update((second + " " + third).getBytes(StandardCharsets.UTF_8));
    return Ipv4.text(FIRST_ADDRESS + sum.getValue() % ADDRESSES);
  }

  public List<String> servers() {
    return List.of(second, third);
  }

  /** Whether the host can reach both servers: neither is on loopback or in these subnets. */
  public boolean canBeRelayed(List<String> subnets) {
    return isOutside(second, subnets) && (isOutside(third, subnets) || third.indexOf(':') > 0);
  }

  /** Whether the server is an IPv4 address that is neither on loopback nor in these subnets. */
  public static boolean isOutside(String server, List<String> subnets) {
    return Ipv4.parse(server).stream()
        .anyMatch(ip ->
            Stream.concat(Stream.of("127.0.0.0/8", "0.0.0.0/8"), subnets.stream())
                .flatMap(cidr -> Subnet.parse(cidr).stream())
                .noneMatch(subnet -> subnet.contains(ip)));
  }
}
