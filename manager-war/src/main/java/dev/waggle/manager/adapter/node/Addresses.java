package dev.waggle.manager.adapter.node;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.net.IpVersion;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Resolves the addresses of an init or join request on this machine. Refusals are {@link
 * RejectedException}s with Docker's texts. These must not change: the CLI matches one to add a
 * hint.
 */
public final class Addresses {
  /** The value that clients send when the user gave no address. */
  public static final String DEFAULT_LISTEN = "0.0.0.0:" + HostAndPort.DEFAULT_PORT;

  private static final String BAD_LISTEN =
      "listen address must be an IP address or network interface (with optional port number)";
  private static final String BAD_ADVERTISE =
      "advertise address must be a non-zero IP address or network interface (with optional port"
          + " number)";
  private static final String BAD_DEFAULT_ADVERTISE =
      "default advertise address must be a non-zero IP address or network interface (without a"
          + " port number)";
  private static final String BAD_DATA_PATH =
      "data path address must be a non-zero IP address or network interface (without a port"
          + " number)";
  private static final String NO_LOCAL =
      "must specify a listening address because the address to advertise is not recognized as a"
          + " system address, and a system's IP address to use could not be uniquely identified";
  private static final String UNPARSABLE_LISTEN = "could not parse listen address ";

  private final List<SystemInterface> interfaces;
  private final SystemAddress system;
  private final Optional<String> defaultListen;
  private final Optional<String> defaultAdvertise;

  /**
   * @param defaultListen the node's option; used if a request has {@link #DEFAULT_LISTEN}
   * @param defaultAdvertise the node's option; used if a request has no advertise address
   */
  public Addresses(
      List<SystemInterface> interfaces,
      Optional<String> defaultListen,
      Optional<String> defaultAdvertise) {
    this.interfaces = List.copyOf(interfaces);
    this.system = new SystemAddress(this.interfaces);
    this.defaultListen = defaultListen;
    this.defaultAdvertise = defaultAdvertise;
  }

  /**
   * The resolved addresses of a request.
   *
   * @param listen the address to bind; the host may be 0.0.0.0 or ::
   * @param local a specific address of this machine, for binds that allow no wildcard
   * @param advertise empty only at a join, where the manager uses the source address that it sees
   * @param dataPath empty if the request has none
   */
  public record Resolved(
      HostAndPort listen,
      Optional<String> local,
      Optional<HostAndPort> advertise,
      Optional<String> dataPath) {}

  /** Resolves the addresses for a new swarm. Fails if there is none to advertise. */
  public Resolved forInit(String listenAddr, String advertiseAddr, String dataPathAddr) {
    HostAndPort listen = listen(listenAddr);
    HostAndPort advertise = advertise(advertiseAddr, listen.port());
    Optional<String> dataPath = dataPath(dataPathAddr);
    return new Resolved(
        listen, Optional.of(local(listen, advertise)), Optional.of(advertise), dataPath);
  }

  /** Resolves the addresses for a join. The manager fills in a missing advertise address. */
  public Resolved forJoin(String listenAddr, String advertiseAddr, String dataPathAddr) {
    HostAndPort listen = listen(listenAddr);
    Optional<HostAndPort> advertise = advertiseAtJoin(advertiseAddr, listen.port());
    Optional<String> dataPath = dataPath(dataPathAddr);
    return new Resolved(
        listen,
        advertise
            .map(HostAndPort::host)
            .filter(this::isLocalAddress)
            .or(() -> nonWildcardHost(listen)),
        advertise,
        dataPath);
  }

  /** Returns the manager to contact: the first in the list, as in Docker. */
  public static HostAndPort remote(List<String> remoteAddrs) {
    if (remoteAddrs.isEmpty()) {
      throw refused("at least 1 RemoteAddr is required to join");
    }
    String first = remoteAddrs.getFirst();
    if (first.isEmpty()) {
      throw refused("invalid remoteAddr \"\": invalid empty address");
    }
    HostAndPort remote = HostAndPort.parseWithDefault(withoutScheme(first));
    if (!isPort(remote.port()) || remote.host().isEmpty()) {
      throw refused("invalid remoteAddr \"" + first + "\": expected HOST:PORT");
    }
    return remote;
  }

  /** Refuses a manager's IPv4 address if this machine has only IPv6, and vice versa. */
  public void requireFamilyOf(String manager) {
    Set<IpVersion> ownFamilies = system.families();
    Optional<IpVersion> needed = IpVersion.of(manager);
    if (needed.isPresent() && !ownFamilies.isEmpty() && !ownFamilies.contains(needed.get())) {
      throw refused(
          "this machine has no %s address, so it cannot reach %s: every node needs the address family that the managers advertise"
              .formatted(needed.get(), manager));
    }
  }

  private HostAndPort listen(String requested) {
    if (requested.isEmpty()) {
      throw refused("invalid ListenAddr \"\": invalid empty address");
    }
    HostAndPort parsed = HostAndPort.parseWithDefault(withoutScheme(requested));
    String text =
        parsed.toString().equals(DEFAULT_LISTEN)
            ? defaultListen.orElse(DEFAULT_LISTEN)
            : parsed.toString();
    HostAndPort chosen = HostAndPort.parseWithDefault(text);
    if (!isPort(chosen.port()) || isMalformed(chosen.host())) {
      throw refused(UNPARSABLE_LISTEN + requested);
    }
    String host = chosen.host().isEmpty() ? "0.0.0.0" : chosen.host();
    return new HostAndPort(address(host, true, BAD_LISTEN), chosen.port());
  }

  private HostAndPort advertise(String requested, String listenPort) {
    if (!requested.isEmpty()) {
      HostAndPort parsed =
          HostAndPort.parse(requested).orElseGet(() -> new HostAndPort(requested, listenPort));
      if (!isPort(parsed.port())) {
        throw refused(BAD_ADVERTISE);
      }
      return new HostAndPort(address(parsed.host(), false, BAD_ADVERTISE), parsed.port());
    }
    String host =
        defaultAdvertise
            .map(option -> address(option, false, BAD_DEFAULT_ADVERTISE))
            .orElseGet(system::unique);
    return new HostAndPort(host, listenPort);
  }

  private Optional<HostAndPort> advertiseAtJoin(String requested, String listenPort) {
    if (requested.isEmpty() && defaultAdvertise.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(advertise(requested, listenPort));
    } catch (RejectedException e) {
      if (requested.isEmpty()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private Optional<String> dataPath(String requested) {
    return requested.isEmpty()
        ? Optional.empty()
        : Optional.of(address(requested, false, BAD_DATA_PATH));
  }

  private String local(HostAndPort listen, HostAndPort advertise) {
    return nonWildcardHost(listen)
        .or(() -> Optional.of(advertise.host()).filter(this::isLocalAddress))
        .orElseGet(this::systemAddressOrRefusal);
  }

  private String systemAddressOrRefusal() {
    try {
      return system.unique();
    } catch (RejectedException _) {
      throw refused(NO_LOCAL);
    }
  }

  private static Optional<String> nonWildcardHost(HostAndPort listen) {
    return Optional.of(listen.host())
        .filter(host -> !parseIp(host).orElseThrow().isAnyLocalAddress());
  }

  private boolean isLocalAddress(String address) {
    InetAddress wanted = parseIp(address).orElseThrow();
    return wanted.isLoopbackAddress()
        || interfaces.stream().anyMatch(i -> i.addresses().contains(wanted));
  }

  /** Whether this machine has the IP address. True if {@code host} is not an IP address. */
  public boolean has(String host) {
    return parseIp(host).isEmpty() || isLocalAddress(host);
  }

  /** Returns the externally reachable interface that has this address, if any. */
  Optional<String> interfaceOf(String host) {
    return parseIp(host).flatMap(system::interfaceWith).map(SystemInterface::name);
  }

  /** Resolves an IP address or interface name to an address. */
  String resolveHost(String text) {
    return address(text, false, BAD_DEFAULT_ADVERTISE);
  }

  /** Returns the named interface's address, or the text itself if it is an IP address. */
  private String address(String text, boolean allowWildcard, String errorMessage) {
    Optional<SystemInterface> named =
        interfaces.stream().filter(i -> i.name().equals(text)).findFirst();
    if (named.isPresent()) {
      return SystemAddress.ofInterface(named.get());
    }
    return parseIp(text)
        .filter(ip -> allowWildcard || !ip.isAnyLocalAddress())
        .map(NetUtil::toAddressString)
        .orElseThrow(() -> refused(errorMessage));
  }

  /** Parses an IP address without a DNS lookup. */
  private static Optional<InetAddress> parseIp(String text) {
    return text.contains("%") || text.contains("[")
        ? Optional.empty()
        : Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(text));
  }

  private static boolean isMalformed(String host) {
    return host.contains(":") && parseIp(host).isEmpty();
  }

  private static boolean isPort(String port) {
    return port.matches("[0-9]{1,5}") && Integer.parseInt(port) <= 65535;
  }

  private static String withoutScheme(String address) {
    return address.startsWith("tcp://") ? address.substring("tcp://".length()) : address;
  }

  static RejectedException refused(String message) {
    return RejectedException.badParameter(message);
  }
}
