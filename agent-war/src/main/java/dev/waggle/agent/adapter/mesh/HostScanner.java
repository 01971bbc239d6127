package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.HostRoutes;
import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.HostAddresses.DeviceAddress;
import dev.waggle.agent.core.network.HostAddresses.OwnedIpv6;
import dev.waggle.agent.core.network.HostAddresses.Routed;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Subnet;
import dev.waggle.node.host.Routing;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the host's addresses and routes, unprivileged. Runs {@code ip} only if a mesh exists. */
public final class HostScanner {
  private static final int DESTINATION = 1;
  private static final int MASK = 7;
  private static final int SCOPE = 3;

  private HostScanner() {}

  /**
   * @throws NetworkFailure if the devices cannot be listed
   */
  public static HostAddresses scan() {
    return scan(new IpListings());
  }

  static HostAddresses scan(IpListings ip) {
    List<DeviceAddress> addresses = new ArrayList<>();
    List<OwnedIpv6> ipv6 = new ArrayList<>();
    try {
      NetworkInterface.networkInterfaces().forEach(device -> add(device, addresses, ipv6));
    } catch (SocketException e) {
      throw new NetworkFailure("cannot list the host's addresses: " + e.getMessage(), e);
    }
    return new HostAddresses(
        addresses,
        Stream.concat(
                meshSubnets(addresses, ip),
                columns("/proc/net/route")
                    .skip(1)
                    .filter(line -> line.length > MASK)
                    .map(line ->
                        new Routed(
                            line[0],
                            new Subnet(
                                parseHexIp(line[DESTINATION]),
                                Long.bitCount(parseHexIp(line[MASK]))))))
            .toList(),
        nameservers(),
        ipv6);
  }

  /** Whether a device has an IPv6 address of global scope, which includes unique local ones. */
  static boolean hasIpv6() {
    return columns("/proc/net/if_inet6")
        .anyMatch(line -> line.length > SCOPE && line[SCOPE].equals("00"));
  }

  /** Returns the host's nameservers, or the upstream ones if it uses systemd-resolved's stub. */
  private static List<String> nameservers() {
    List<String> configured = nameservers("/etc/resolv.conf");
    List<String> upstream =
        configured.equals(List.of("127.0.0.53"))
            ? nameservers("/run/systemd/resolve/resolv.conf")
            : List.of();
    return upstream.isEmpty() ? configured : upstream;
  }

  private static List<String> nameservers(String file) {
    return columns(file)
        .filter(line -> line.length > 1 && line[0].equals("nameserver"))
        .map(line -> line[1])
        .toList();
  }

  /** The source address that the kernel picks for a packet to this address. Nothing is sent. */
  static Optional<String> sourceTowards(String ip) {
    return Routing.source(new InetSocketAddress(ip, 0).getAddress())
        .map(InetAddress::getHostAddress);
  }

  /** Returns the mesh's subnets. The engine refuses a second network on them, for any swarm. */
  private static Stream<Routed> meshSubnets(List<DeviceAddress> addresses, IpListings ip) {
    if (addresses.stream().noneMatch(owned -> owned.ip().equals(MeshDevices.HOST))) {
      return Stream.empty();
    }
    return ip.of(IpListings.Query.ROUTES)
        .valueStream()
        .filter(route -> route.path("table").asText().equals(HostRoutes.DEAD_ENDS))
        .map(
            route -> new Routed(route.path("dev").asText(), Subnet.of(route.path("dst").asText())));
  }

  /** Returns the names of Waggle's devices of one kind, across all swarms. */
  static Set<String> devices(String kind) {
    return devices().stream().filter(name -> Devices.is(kind, name)).collect(Collectors.toSet());
  }

  static List<String> devices() {
    return HostFiles.read(Path.of("/proc/net/dev"))
        .lines()
        .filter(line -> line.indexOf(':') > 0)
        .map(line -> line.substring(0, line.indexOf(':')).strip())
        .toList();
  }

  private static void add(
      NetworkInterface device, List<DeviceAddress> addresses, List<OwnedIpv6> ipv6) {
    try {
      for (InterfaceAddress address : device.getInterfaceAddresses()) {
        if (address.getAddress() instanceof Inet4Address own) {
          String ip = own.getHostAddress();
          addresses.add(
              new DeviceAddress(
                  device.getName(),
                  ip,
                  new Subnet(Ipv4.number(ip), address.getNetworkPrefixLength()),
                  device.getMTU()));
        } else if (!Devices.is(Devices.BRIDGES, device.getName())) {
          BigInteger number = new BigInteger(1, address.getAddress().getAddress());
          if (Ipv6.isRoutable(number)) {
            ipv6.add(new OwnedIpv6(device.getName(), Ipv6.text(number), ipv6Mtu(device)));
          }
        }
      }
    } catch (SocketException _) {
      return; // the device was removed meanwhile
    }
  }

  /** A router advertisement may set the IPv6 MTU below the device's MTU. */
  private static int ipv6Mtu(NetworkInterface device) throws SocketException {
    String mtu = KernelIpv6.get(device.getName(), "mtu");
    return mtu.isEmpty() ? device.getMTU() : Integer.parseInt(mtu);
  }

  private static Stream<String[]> columns(String file) {
    return HostFiles.read(Path.of(file)).lines().map(line -> line.strip().split("\\s+"));
  }

  /** The kernel prints an address as a hex number in host byte order. */
  private static long parseHexIp(String hex) {
    int bits = Integer.parseUnsignedInt(hex, 16);
    return Integer.toUnsignedLong(
        ByteOrder.nativeOrder().equals(ByteOrder.BIG_ENDIAN) ? bits : Integer.reverseBytes(bits));
  }
}
