package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.mesh.MeshDevices.HOST;
import static dev.waggle.agent.core.mesh.MeshRules.ANY_BRIDGE;
import static dev.waggle.agent.core.mesh.MeshRules.device;

import dev.waggle.model.id.NetworkId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The nftables rules that send each container's DNS queries to its resolver. Resolvers listen at
 * {@link MeshDevices#HOST}, and the maps' values are their ports. Nobody else can query them.
 *
 * @param unknownSenders for all other senders on a network; {@code from} is unused
 * @param dnsRedirects for the queries that a container's own namespace has redirected
 * @param relays the resolvers that only forward, by the address that containers send to
 * @param running all resolvers, with those that only other resolvers query
 * @param user the id of the resolvers' user
 */
public record NameRules(
    Map<QuerySource, Integer> knownSenders,
    Map<QuerySource, Integer> unknownSenders,
    Map<QuerySource, Integer> dnsRedirects,
    Map<String, Integer> relays,
    Set<Integer> running,
    int user) {

  /** Marks a redirected query, unlike one that the engine forwards. A DSCP for local use. */
  public static final int DNS_REDIRECT_DSCP = 59;

  /** The port on which a container with redirected DNS exposes the engine's resolver. */
  public static final int ENGINE_PORT = 61052;

  // The names of the maps and the set in the kernel, where released versions have left them, too.
  private static final String KNOWN_SENDERS = "askers";
  private static final String UNKNOWN_SENDERS = "strangers";
  private static final String REDIRECTED_SENDERS = "detours";
  private static final String REDIRECTED_ADDRESSES = "detoured";

  private static final String QUERY = "meta l4proto { tcp, udp } th dport 53 ";
  private static final String TO = "dnat ip addr . port to ";

  /** Queries that arrive on a network's bridge, from a container's address to a nameserver's. */
  public record QuerySource(NetworkId network, String from, String to) {}

  /** Appends to the prerouting and input chains. Must precede all NAT and drop rules. */
  void write(RuleTable ip) {
    String keyType = "ifname . ipv4_addr . ipv4_addr";
    BiConsumer<String, Integer> ofKnownSenders = routes(ip, KNOWN_SENDERS, keyType);
    knownSenders.forEach((source, port) -> ofKnownSenders.accept(key(source), port));
    BiConsumer<String, Integer> ofDnsRedirects = routes(ip, REDIRECTED_SENDERS, keyType);
    dnsRedirects.forEach((source, port) -> ofDnsRedirects.accept(key(source), port));
    BiConsumer<String, Integer> ofUnknownSenders =
        routes(ip, UNKNOWN_SENDERS, "ifname . ipv4_addr");
    unknownSenders.forEach(
        (at, port) -> ofUnknownSenders.accept(device(at.network()) + " . " + at.to(), port));
    relays.forEach(routes(ip, "relays", "ipv4_addr"));
    String onOverlay = QUERY + "iifname " + ANY_BRIDGE + " ";
    ip.rules(
        "pre",
        onOverlay
            + "ip dscp "
            + DNS_REDIRECT_DSCP
            + " "
            + TO
            + "iifname . ip saddr . ip daddr map @"
            + REDIRECTED_SENDERS,
        onOverlay + TO + "iifname . ip saddr . ip daddr map @" + KNOWN_SENDERS,
        onOverlay + TO + "iifname . ip daddr map @" + UNKNOWN_SENDERS,
        onOverlay + "iifname != @internal " + TO + "ip daddr map @relays",
        QUERY + "iifname @engine " + TO + "ip daddr map @relays");
    restrictAccess(ip);
  }

  private void restrictAccess(RuleTable ip) {
    Consumer<String> listeners = ip.set("listeners", "type inet_service");
    new TreeSet<>(running).forEach(port -> listeners.accept(port.toString()));
    Consumer<String> redirected = ip.set(REDIRECTED_ADDRESSES, "type ipv4_addr");
    dnsRedirects.keySet().forEach(source -> redirected.accept(source.from()));
    String toResolver = "ip daddr " + HOST + " meta l4proto { tcp, udp } th dport @listeners ";
    for (String protocol : List.of("tcp", "udp")) {
      ip.rules(
          MeshRules.INPUT_CHAIN,
          "ip daddr %s %s dport @listeners ct status dnat ct original proto-dst 53 accept"
              .formatted(HOST, protocol));
    }
    ip.rules(MeshRules.INPUT_CHAIN, toResolver + "ct state new iifname != \"lo\" drop");
    ip.hook("resolver", "type filter hook output priority -140");
    ip.rules(
        "resolver",
        toResolver + "ct state new meta skuid != " + user + " drop",
        "ip daddr @%s meta l4proto { tcp, udp } th dport %d meta skuid %d %s"
            .formatted(REDIRECTED_ADDRESSES, ENGINE_PORT, user, Marks.set(Marks.HOST)));
  }

  private static BiConsumer<String, Integer> routes(RuleTable ip, String name, String key) {
    BiConsumer<String, String> map = ip.map(name, "type " + key + " : ipv4_addr . inet_service");
    return (from, port) -> map.accept(from, HOST + " . " + port);
  }

  private static String key(QuerySource source) {
    return device(source.network()) + " . " + source.from() + " . " + source.to();
  }
}
