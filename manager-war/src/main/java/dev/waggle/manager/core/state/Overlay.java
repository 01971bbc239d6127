package dev.waggle.manager.core.state;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import java.util.Map;
import java.util.Optional;

/**
 * An overlay network with an allocated subnet, in parsed form.
 *
 * @param subnet the span of its {@link #pools}
 * @param range the part of the first subnet that is handed out
 */
public record Overlay(Network network, Subnet subnet, Subnet range, long gateway, int vni) {
  /** The driver's option that holds the VNI. */
  public static final String VNI = "com.docker.network.driver.overlay.vxlanid_list";

  /** The driver's option that states the MTU of the links between nodes, in bytes. */
  public static final String MTU = "com.docker.network.driver.mtu";

  /** The driver's option that sends the network's traffic through the WireGuard tunnel. */
  public static final String ENCRYPTED = "encrypted";

  /** Empty for a network of another driver, and for one that waits for its subnet. */
  public static Optional<Overlay> of(Network network) {
    Optional<Integer> vni = vniOf(network);
    Optional<IpamConfig> config =
        network
            .ipamOptions()
            .flatMap(IpamOptions::configs)
            .flatMap(all -> all.stream().findFirst());
    Optional<Subnet> subnet = config.flatMap(IpamConfig::subnet).flatMap(Subnet::parse);
    Optional<String> gateway = config.flatMap(IpamConfig::gateway);
    if (vni.isEmpty() || subnet.isEmpty() || gateway.isEmpty()) {
      return Optional.empty();
    }
    Subnet range = config.flatMap(IpamConfig::range).flatMap(Subnet::parse).orElse(subnet.get());
    OverlayPools pools = OverlayPools.of(network.ipamOptions());
    Subnet span = (pools.configs().size() == 1 ? subnet : pools.span()).orElseThrow();
    return Optional.of(new Overlay(network, span, range, Ipv4.number(gateway.get()), vni.get()));
  }

  static Optional<Integer> vniOf(Network network) {
    return network
        .driverState()
        .flatMap(Driver::options)
        .map(all -> all.get(VNI))
        .map(Integer::valueOf);
  }

  /** Returns whether the network's spec names the overlay driver, or no driver. */
  public static boolean usesOverlayDriver(Network network) {
    return network
        .spec()
        .driverConfiguration()
        .flatMap(Driver::name)
        .filter(name -> !name.isEmpty() && !name.equals(OverlayLabels.DRIVER))
        .isEmpty();
  }

  /** Returns whether the network only adds addresses to the primary ingress network. */
  public static boolean isExtension(Network network) {
    return network.spec().isIngress()
        && network.spec().labelsOrEmpty().containsKey(OverlayLabels.EXTENSION);
  }

  /** The driver's options as the user gave them. */
  public static Map<String, String> optionsOf(Network network) {
    return network.spec().driverConfiguration().flatMap(Driver::options).orElse(Map.of());
  }

  public OverlayPools pools() {
    return OverlayPools.of(network.ipamOptions());
  }

  public NetworkId id() {
    return network.id();
  }

  /** As in Docker, the option counts whatever its value is. */
  public boolean isEncrypted() {
    return optionsOf(network).containsKey(ENCRYPTED);
  }

  /** Formats the address in CIDR notation, with the prefix length of its subnet. */
  public String cidr(long address) {
    return Ipv4.text(address) + "/" + subnetOf(address).length();
  }

  /** Returns whether the CIDR address belongs to one of the network's current subnets. */
  public boolean has(String cidr) {
    Subnet parsed = Subnet.of(cidr);
    return parsed.equals(subnetOf(parsed.first()));
  }

  private Subnet subnetOf(long address) {
    return pools().configs().size() == 1
        ? subnet
        : pools().ipv4().stream()
            .map(OverlayPools.Pool::subnet)
            .filter(one -> one.contains(address))
            .findFirst()
            .orElse(subnet);
  }

  /** Returns the error for a node whose host network overlaps the subnet. */
  public String overlapMessage() {
    return "network " + network.name() + ": " + subnet + " is this node's own network";
  }
}
