package dev.waggle.node.dns;

import dev.waggle.model.net.ServerPair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The engine's DNS settings for a container on overlay networks. The engine tries its servers in
 * order. The first is an overlay's gateway, which resolves only the swarm's names.
 *
 * @param servers for {@code Dns}
 * @param options for {@code DnsOptions}
 * @param resolvConf the text to mount at {@code /etc/resolv.conf}, if the engine's lacks ndots
 */
public record ContainerDns(
    List<String> servers, List<String> options, Optional<String> resolvConf) {
  /** The engine ignores all further servers. */
  private static final int MAX_SERVERS = 3;

  private static final String NDOTS = "ndots:";

  /** An overlay network of the container. */
  public record Overlay(String gateway, String subnet, boolean internal, boolean ingress) {}

  /**
   * @param own the container's own settings
   * @param overlays not empty
   * @param otherNetworks whether its default route may belong to a network that is no overlay
   */
  public static ContainerDns of(
      ResolvConf own, HostDns machine, List<Overlay> overlays, boolean otherNetworks) {
    List<String> gateways =
        overlays.stream()
            .sorted(Comparator.comparing(Overlay::ingress).thenComparing(Overlay::internal))
            .map(Overlay::gateway)
            .toList();
    List<String> servers = new ArrayList<>(gateways.subList(0, 1));
    ServerPair.withoutRelay(own.servers()).stream()
        .filter(one -> !gateways.contains(one))
        .forEach(servers::add);
    if (servers.size() == 1 && !overlays.stream().allMatch(Overlay::internal)) {
      List<String> ofEngine = machine.engine().servers();
      servers.addAll(ofEngine.isEmpty() ? hostServers(machine, overlays, otherNetworks) : ofEngine);
    }
    ResolvConf merged = own.orElse(machine.engine()).orElse(machine.host());
    if (merged.options().stream().noneMatch(option -> option.startsWith(NDOTS))) {
      return new ContainerDns(servers, own.options(), Optional.empty());
    }
    // Remove ndots, because with it the engine forwards no single-label name. Keep at least one
    // option, or the engine would use the host's options.
    List<String> others = merged.options().stream().filter(one -> !one.startsWith(NDOTS)).toList();
    boolean defaultNdots =
        merged.options().stream().allMatch(one -> others.contains(one) || one.equals(NDOTS + 0));
    return new ContainerDns(
        servers,
        others.isEmpty() ? List.of("attempts:2") : others,
        defaultNdots ? Optional.empty() : Optional.of(text(merged)));
  }

  /**
   * The servers with the relay of a {@link ServerPair}, if the host can query that pair. Only for a
   * container whose default route leads through the host.
   */
  public List<String> relayedServers(List<Overlay> overlays) {
    List<String> all = new ArrayList<>(servers);
    if (!overlays.stream().allMatch(Overlay::internal)) {
      ServerPair.of(servers.subList(1, servers.size()))
          .filter(pair -> pair.canBeRelayed(overlays.stream().map(Overlay::subnet).toList()))
          .ifPresent(pair -> all.add(MAX_SERVERS - 1, pair.relay()));
    }
    return all;
  }

  /**
   * Returns the host's nameservers. A relay address on the host replaces a server that containers
   * cannot reach, and combines the servers after the first if there are more than two.
   */
  private static List<String> hostServers(
      HostDns machine, List<Overlay> overlays, boolean otherNetworks) {
    List<String> hostList = machine.host().servers();
    List<String> servers = new ArrayList<>();
    servers.add(
        !hostList.isEmpty() && isReachable(hostList.get(0), overlays)
            ? hostList.get(0)
            : HostDns.FIRST_RELAY);
    if (hostList.size() > 1) {
      servers.add(
          hostList.size() == 2 && isReachable(hostList.get(1), overlays)
              ? hostList.get(1)
              : HostDns.SECOND_RELAY);
    }
    if (otherNetworks) {
      // The default route of a macvlan network does not lead to the relay.
      machine.behindStub().stream().filter(one -> isReachable(one, overlays)).forEach(servers::add);
    }
    return servers.subList(0, Math.min(servers.size(), MAX_SERVERS - 1));
  }

  private static boolean isReachable(String server, List<Overlay> overlays) {
    return ServerPair.isOutside(server, overlays.stream().map(Overlay::subnet).toList());
  }

  private static String text(ResolvConf merged) {
    List<String> search = merged.search().stream().filter(domain -> !domain.equals(".")).toList();
    return (search.isEmpty() ? "" : line("search", search))
        + "nameserver 127.0.0.11\n"
        + line("options", merged.options());
  }

  private static String line(String setting, List<String> values) {
    return setting + " " + String.join(" ", values).replaceAll("\\s+", " ") + "\n";
  }
}
