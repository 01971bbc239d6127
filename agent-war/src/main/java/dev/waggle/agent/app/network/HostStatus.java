package dev.waggle.agent.app.network;

import dev.waggle.agent.app.network.NetworkCoordinator.Self;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReportBuilder;
import dev.waggle.protocol.network.NetworkRow;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The result of the last inspection of this host's networking. Confined to one thread. */
final class HostStatus {
  private static final Logger LOG = System.getLogger(HostStatus.class.getName());
  private static final String NO_ADDRESS =
      "overlay networks need a routable address between machines: leave the swarm, and join again with --data-path-addr";

  private final DataPlane plane;
  private final Supplier<HostAddresses> hostScanner;
  private final TunnelKey key;
  private Optional<String> missingSupport = Optional.of("the node has not checked its host yet");
  private HostAddresses addresses = HostAddresses.NONE;
  private List<Subnet> usedSubnets = List.of();

  HostStatus(DataPlane plane, Supplier<HostAddresses> hostScanner, TunnelKey key) {
    this.plane = plane;
    this.hostScanner = hostScanner;
    this.key = key;
  }

  /**
   * @param tables the tables that the node holds or has applied
   */
  void inspect(List<DesiredNetworks> tables) {
    missingSupport = missingSupport.flatMap(_ -> plane.missingSupport());
    try {
      addresses = hostScanner.get();
      // Without a table, this swarm's bridges cannot be told from another swarm's leftovers.
      usedSubnets =
          tables.isEmpty()
              ? addresses.usedBesideOverlays()
              : addresses.used(
                  tables.stream()
                      .flatMap(desired -> desired.table().networks().stream())
                      .map(NetworkRow::id)
                      .toList());
      key.load(supportsNetworks());
    } catch (NetworkFailure e) {
      LOG.log(Level.WARNING, "{0}", e.text()); // keep the previous results
    }
  }

  boolean supportsNetworks() {
    return missingSupport.isEmpty();
  }

  /** Returns why the host or the node's address cannot support overlay networks, if so. */
  Optional<String> missingSupport(Optional<Self> self) {
    if (missingSupport.isPresent() || plane.mode() != NetworkMode.MESH) {
      return missingSupport;
    }
    return self.map(Self::address)
        .filter(address -> Ipv4.parse(address).isEmpty() && Ipv6.parse(address).isEmpty())
        .map(_ -> NO_ADDRESS);
  }

  /** The networks that this host cannot have, each with the reason. */
  Map<NetworkId, String> clashes(List<NetworkRow> networks) {
    Map<NetworkId, String> clashes = addresses.ipv6Clashes(networks);
    if (plane.mode() != NetworkMode.MESH) {
      clashes.putAll(addresses.clashes(networks));
    }
    return clashes;
  }

  /** The host's part of the node's report. */
  NetworkReportBuilder report(Self self) {
    Optional<String> missing = missingSupport(Optional.of(self));
    return NetworkReportBuilder.builder()
        .mode(missing.isEmpty() ? Optional.of(plane.mode()) : Optional.empty())
        .whyNotReady(missing)
        .address(self.address())
        .otherAddresses(addresses.otherAddresses(self.address()))
        .mtu(addresses.mtu(self.address()))
        .used(usedSubnets.stream().map(Subnet::toString).toList())
        .shared(
            plane.mode() == NetworkMode.MESH
                ? addresses.sharable(usedSubnets).stream().map(Subnet::toString).toList()
                : List.of())
        .tunnelKey(key.publicKey());
  }
}
