package dev.waggle.manager.adapter.node;

import dev.waggle.manager.adapter.node.SystemInterface.Kind;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.net.IpVersion;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the address of an interface or of the machine. Fails unless there is exactly one. */
final class SystemAddress {
  private final List<SystemInterface> interfaces;

  SystemAddress(List<SystemInterface> interfaces) {
    this.interfaces = interfaces;
  }

  private record InterfaceAddress(String interfaceName, InetAddress address) {}

  /**
   * Returns the machine's only global address, preferring IPv4 on each interface. Searches the
   * network cards or, if they have none, all interfaces but loopback and container bridges.
   *
   * @throws RejectedException if there is none, or more than one
   */
  String unique() {
    List<SystemInterface> up = interfaces.stream().filter(SystemInterface::up).toList();
    List<SystemInterface> nics = ofKind(up, kind -> kind == Kind.DEVICE);
    boolean anyNicHasAddress = nics.stream().anyMatch(nic -> !global(nic).isEmpty());
    List<SystemInterface> candidates =
        anyNicHasAddress
            ? nics
            : ofKind(up, kind -> kind != Kind.LOOPBACK && kind != Kind.CONTAINERS);
    Optional<InterfaceAddress> result = Optional.empty();
    for (SystemInterface candidate : candidates) {
      Optional<InterfaceAddress> found = preferred(candidate);
      if (result.isPresent() && found.isPresent()) {
        throw ambiguous(result.get(), found.get());
      }
      result = result.or(() -> found);
    }
    return result
        .map(found -> NetUtil.toAddressString(found.address()))
        .orElseThrow(() -> Addresses.refused("could not find the system's IP address"));
  }

  /**
   * The address of an interface that was asked for by name: its IPv4, else its IPv6 one. Link-local
   * IPv6 addresses are ignored: the kernel adds one to every interface, and nobody beyond the link
   * could use it.
   *
   * @throws RejectedException if it has none, or more than one
   */
  static String ofInterface(SystemInterface nic) {
    return soleAddress(nic, "IPv4", SystemAddress::isV4)
        .or(() -> soleAddress(nic, "IPv6", ip -> !isV4(ip) && !ip.isLinkLocalAddress()))
        .map(NetUtil::toAddressString)
        .orElseThrow(() ->
            Addresses.refused("interface " + nic.name() + " has no usable IPv4 or IPv6 address"));
  }

  private static Optional<InetAddress> soleAddress(
      SystemInterface nic, String kind, Predicate<InetAddress> wanted) {
    List<InetAddress> found = nic.addresses().stream().filter(wanted).toList();
    if (found.size() > 1) {
      throw Addresses.refused(
          "interface "
              + nic.name()
              + " has more than one "
              + kind
              + " address ("
              + NetUtil.toAddressString(found.get(0))
              + " and "
              + NetUtil.toAddressString(found.get(1))
              + ")");
    }
    return found.stream().findFirst();
  }

  /** Returns the interface with this global address, except loopback and container bridges. */
  Optional<SystemInterface> interfaceWith(InetAddress address) {
    List<SystemInterface> up = interfaces.stream().filter(SystemInterface::up).toList();
    return ofKind(up, kind -> kind != Kind.LOOPBACK && kind != Kind.CONTAINERS).stream()
        .filter(candidate -> global(candidate).contains(address))
        .findFirst();
  }

  /** The families of the addresses by which other machines may reach this one. */
  Set<IpVersion> families() {
    return ofKind(interfaces, kind -> kind != Kind.LOOPBACK && kind != Kind.CONTAINERS).stream()
        .flatMap(nic -> global(nic).stream())
        .map(address -> isV4(address) ? IpVersion.V4 : IpVersion.V6)
        .collect(Collectors.toSet());
  }

  private static List<SystemInterface> ofKind(List<SystemInterface> all, Predicate<Kind> wanted) {
    return all.stream().filter(i -> wanted.test(i.kind())).toList();
  }

  private static Optional<InterfaceAddress> preferred(SystemInterface candidate) {
    Optional<InterfaceAddress> v4 = onlyGlobal(candidate, SystemAddress::isV4);
    Optional<InterfaceAddress> v6 = onlyGlobal(candidate, ip -> !isV4(ip));
    return v4.or(() -> v6);
  }

  private static Optional<InterfaceAddress> onlyGlobal(
      SystemInterface candidate, Predicate<InetAddress> wanted) {
    List<InterfaceAddress> found =
        global(candidate).stream()
            .filter(wanted)
            .map(address -> new InterfaceAddress(candidate.name(), address))
            .toList();
    if (found.size() > 1) {
      throw ambiguous(found.get(0), found.get(1));
    }
    return found.stream().findFirst();
  }

  private static List<InetAddress> global(SystemInterface candidate) {
    return candidate.addresses().stream()
        .filter(ip ->
            !ip.isAnyLocalAddress()
                && !ip.isLoopbackAddress()
                && !ip.isLinkLocalAddress()
                && !ip.isMulticastAddress())
        .toList();
  }

  private static boolean isV4(InetAddress address) {
    return address instanceof Inet4Address;
  }

  private static RejectedException ambiguous(InterfaceAddress a, InterfaceAddress b) {
    String first = NetUtil.toAddressString(a.address());
    String second = NetUtil.toAddressString(b.address());
    String where =
        a.interfaceName().equals(b.interfaceName())
            ? "interface " + a.interfaceName() + " (" + first + " and " + second + ")"
            : "different interfaces ("
                + first
                + " on "
                + a.interfaceName()
                + " and "
                + second
                + " on "
                + b.interfaceName()
                + ")";
    return Addresses.refused(
        "could not choose an IP address to advertise since this system has multiple addresses on "
            + where);
  }
}
