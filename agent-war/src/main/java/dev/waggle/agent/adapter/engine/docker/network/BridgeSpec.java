package dev.waggle.agent.adapter.engine.docker.network;

import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.core.lease.Slices;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.Subnet;
import dev.waggle.node.PoolsLabel;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The desired configuration of the engine's bridge network for one overlay on this machine. A slice
 * is the part of the overlay's subnet from which one node's engine may assign addresses.
 *
 * @param desired this node's desired network state
 * @param unprotected see {@link #mustBeUnprotected}
 */
public record BridgeSpec(
    DesiredNetworks desired, NetworkRow row, NetworkMode mode, boolean unprotected) {
  private static final String MTU = "com.docker.network.driver.mtu";
  private static final String BRIDGE = "com.docker.network.bridge.";
  private static final String GATEWAY_MODE = BRIDGE + "gateway_mode_ipv4";
  private static final String NO_ADDRESS = BRIDGE + "inhibit_ipv4";
  private static final String UNPROTECTED = "nat-unprotected";

  /**
   * Whether the bridge needs the gateway mode {@code nat-unprotected}. Otherwise engines from 28 on
   * (API 1.48) drop what the mesh forwards to it. The mesh's own firewall rules protect it instead.
   */
  static boolean mustBeUnprotected(NetworkMode mode, EngineQueries queries) {
    return mode == NetworkMode.MESH && queries.supportsApi("1.48");
  }

  static boolean isUnprotected(EngineNetwork network) {
    return network.option(GATEWAY_MODE).equals(UNPROTECTED);
  }

  String name() {
    return EngineNetworkNames.preferred(row.name(), row.ingress());
  }

  /** Returns the body of the create request, without the name. */
  public Map<String, Object> settings() {
    Map<String, String> pool =
        Map.of("Subnet", row.subnet(), "Gateway", row.gateway(), "IPRange", range());
    List<Map<String, String>> pools = new ArrayList<>(List.of(pool));
    // The engine assigns the lowest free address of each range, so IPv4 and IPv6 stay paired.
    row.ipv6()
        .ifPresent(ipv6 ->
            pools.add(
                Map.of(
                    "Subnet",
                    ipv6.subnet(),
                    "Gateway",
                    ipv6.gateway(),
                    "IPRange",
                    ipv6.addresses(Subnet.of(range())))));
    return Map.of(
        "Driver",
        "bridge",
        "EnableIPv6",
        row.ipv6().isPresent(),
        "Internal",
        row.internal(),
        "IPAM",
        Map.of("Driver", "default", "Config", pools),
        "Options",
        options(),
        "Labels",
        labels());
  }

  /** Whether tasks can join the network, though it may be out of date in other ways. */
  public boolean isUsable(EngineNetwork network) {
    return network.subnet().equals(row.subnet())
        && network.gateway().equals(row.gateway())
        && network.ipv6().equals(row.ipv6());
  }

  public boolean isMetBy(EngineNetwork network) {
    return isMetIgnoringOptions(network)
        && (isSlice(network.range()) || network.range().equals(range()))
        && !isBlockedOn(network)
        && (!givesHostARoute(network) || servesPorts())
        // Ingress is not recreated for its MTU: it carries connections even without containers.
        && (row.ingress() || network.option(MTU).equals(Integer.toString(row.mtu())));
  }

  /** Whether the bridge has a host address, as in older releases. A running mesh removes it. */
  private boolean givesHostARoute(EngineNetwork network) {
    return mode == NetworkMode.MESH && !network.option(NO_ADDRESS).equals("true");
  }

  private boolean servesPorts() {
    return row.ingress()
        && desired.table().services().stream().anyMatch(service -> !service.allPorts().isEmpty());
  }

  /** Whether the network predates the upgrade to engine 28, whose firewall then blocks it. */
  boolean isBlockedOn(EngineNetwork network) {
    return unprotected && !isUnprotected(network);
  }

  boolean isMetIgnoringOptions(EngineNetwork network) {
    return network.represents(row.id())
        && isUsable(network)
        && (isSlice(network.range()) || network.range().equals(emptyRange()))
        && network.label(OverlayLabels.MODE).equals(formLabel());
  }

  /**
   * Returns the range from which the engine may assign addresses: the slice of any node that shares
   * the engine. Without a slice it is just the gateway address, which is taken. With no range at
   * all, the engine would assign the tasks' addresses.
   */
  private String range() {
    return Slices.forNewNetwork(desired, row).map(Subnet::toString).orElse(emptyRange());
  }

  private String emptyRange() {
    return row.gateway() + "/32";
  }

  /** Whether the range is a slice of this machine, even one that the leader wants back. */
  private boolean isSlice(String range) {
    return Slices.ofMachine(desired, row).stream()
        .anyMatch(slice -> slice.toString().equals(range));
  }

  boolean isIdle() {
    return desired.idle().contains(row.id());
  }

  private Map<String, String> options() {
    Map<String, String> options = new TreeMap<>();
    options.put(BRIDGE + "name", Devices.bridge(row.id()));
    options.put(MTU, Integer.toString(row.mtu()));
    if (mode == NetworkMode.MESH) {
      // The mesh holds the gateway address, so that the host has no route to the subnet.
      options.put(NO_ADDRESS, "true");
      options.put(BRIDGE + "enable_ip_masquerade", "false");
    }
    if (unprotected) {
      options.put(GATEWAY_MODE, UNPROTECTED);
      row.ipv6().ifPresent(_ -> options.put(BRIDGE + "gateway_mode_ipv6", UNPROTECTED));
    }
    if (mode == NetworkMode.LOCAL && row.ingress()) {
      // Else all tasks that publish a port would reach each other.
      options.put(BRIDGE + "enable_icc", "false");
    }
    return options;
  }

  private Map<String, String> labels() {
    Map<String, String> labels = new TreeMap<>();
    labels.put(OverlayLabels.NETWORK, row.id().value());
    labels.put(OverlayLabels.SWARM, desired.swarm().value());
    labels.put(OverlayLabels.NAME, row.name());
    labels.put(OverlayLabels.MODE, formLabel());
    row.pools().ifPresent(pools -> labels.put(PoolsLabel.NAME, PoolsLabel.text(pools)));
    if (row.attachable()) {
      labels.put(OverlayLabels.ATTACHABLE, "true");
    }
    if (row.ingress()) {
      labels.put(OverlayLabels.INGRESS, "true");
    }
    return labels;
  }

  private String formLabel() {
    return mode.name().toLowerCase(Locale.ROOT);
  }
}
