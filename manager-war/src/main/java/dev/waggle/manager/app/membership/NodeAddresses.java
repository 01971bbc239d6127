package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.Addresses;
import dev.waggle.manager.adapter.node.Addresses.Resolved;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.Relocation;
import dev.waggle.manager.adapter.node.SystemInterfaces;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.net.IpVersion;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import java.util.List;
import java.util.Optional;

/** Derives this node's listen and advertise addresses from a request and the node's options. */
public final class NodeAddresses {
  private final Optional<String> listen;
  private final Optional<Integer> raftPort;
  private final Optional<String> advertise;

  /**
   * @param listen {@code ADDR:PORT} of the cluster port; overrides that of init and join
   * @param raftPort if not the cluster port + 1
   * @param advertise the address advertised to other nodes
   */
  public NodeAddresses(
      Optional<String> listen, Optional<Integer> raftPort, Optional<String> advertise) {
    this.listen = listen;
    this.raftPort = raftPort;
    this.advertise = advertise;
  }

  private Addresses onThisMachine() {
    return new Addresses(SystemInterfaces.read(), this.listen, advertise);
  }

  Listeners forInit(SwarmInitRequest request) {
    request
        .advertiseAddr()
        .filter(given -> !given.isEmpty())
        .or(() -> this.advertise)
        .ifPresent(NodeAddresses::requireUsable);
    Resolved resolved =
        onThisMachine()
            .forInit(
                request.listenAddr().orElse(""),
                request.advertiseAddr().orElse(""),
                request.dataPathAddr().orElse(""));
    HostAndPort advertise = resolved.advertise().orElseThrow();
    String listen = resolved.listen().toString();
    boolean isDefault = request.listenAddr().filter(Addresses.DEFAULT_LISTEN::equals).isPresent();
    return listeners(
        isDefault && !canListenOn(listen) && canListenOn(advertise.toString())
            ? Addressing.withHost(listen, advertise.host())
            : listen,
        advertise.toString(),
        resolved.dataPath(),
        request
            .advertiseAddr()
            .filter(given -> !given.isEmpty())
            .or(() -> this.advertise)
            .orElse(""));
  }

  /** Refuses a manager's address if this machine cannot use its IP version. */
  void requireFamilyOf(String manager) {
    requireUsable(manager);
    if (IpVersion.of(manager).isPresent()
        && SystemInterfaces.sourceFor(Addressing.socketAddress(manager)).isEmpty()) {
      onThisMachine().requireFamilyOf(manager);
    }
  }

  /** Rejects IPv6 if the JVM is limited to IPv4, as WildFly's is by default. */
  private static void requireUsable(String address) {
    if (IpVersion.of(address).equals(Optional.of(IpVersion.V6))
        && Boolean.getBoolean("java.net.preferIPv4Stack")) {
      throw RejectedException.badParameter(
          "this JVM cannot use "
              + address
              + ": start the server without -Djava.net.preferIPv4Stack=true");
    }
  }

  Resolved forJoin(SwarmJoinRequest request) {
    return onThisMachine()
        .forJoin(
            request.listenAddr().orElse(""),
            request.advertiseAddr().orElse(""),
            request.dataPathAddr().orElse(""));
  }

  /**
   * The listeners of a node.
   *
   * @param advertise host and port as others reach it
   * @param given the advertise address as the operator gave it, port optional; may be empty
   */
  Listeners listeners(String listen, String advertise, Optional<String> dataPath, String given) {
    String host = Addressing.host(advertise);
    boolean isLocal = onThisMachine().has(host);
    String text = HostAndPort.parse(given).map(HostAndPort::host).orElse(given);
    return new Listeners(
        listen,
        advertise,
        raftAddress(listen, advertise),
        dataPath,
        Optional.of(text.isEmpty() && isLocal ? relocation().interfaceOrAddress(host) : text),
        !isLocal);
  }

  private boolean canListenOn(String address) {
    return Addressing.socketAddress(address).getAddress().isAnyLocalAddress()
        || onThisMachine().has(Addressing.host(address));
  }

  private Relocation relocation() {
    return new Relocation(SystemInterfaces.read(), advertise);
  }

  /**
   * Recomputes a member's listeners from the machine's current addresses. An advertised address
   * that was never known to be local is kept, since it may be forwarded to this machine (NAT).
   */
  Listeners currentListeners(NodeIdentity self) {
    Listeners stored = self.listeners();
    String oldHost = Addressing.host(stored.advertise());
    if (stored.elsewhere()) {
      return stored;
    }
    Optional<String> given = stored.asked().filter(text -> !text.isEmpty());
    if (given.isEmpty()) {
      return onThisMachine().has(oldHost) ? withRequested(stored, oldHost) : stored;
    }
    String host = relocation().host(oldHost, given.get(), sourceAddresses(self));
    return new Listeners(
        listen(stored.listen(), oldHost, host),
        Addressing.withHost(stored.advertise(), host),
        Addressing.withHost(stored.raft(), host),
        stored.dataPath(),
        stored.asked(),
        false);
  }

  /** Fills in the requested address, which older versions did not store. */
  private static Listeners withRequested(Listeners stored, String host) {
    return new Listeners(
        stored.listen(),
        stored.advertise(),
        stored.raft(),
        stored.dataPath(),
        Optional.of(host),
        false);
  }

  /** Returns whether this machine has lost its advertised address. */
  boolean isGone(Listeners listeners) {
    return !listeners.elsewhere() && !onThisMachine().has(Addressing.host(listeners.advertise()));
  }

  private static Optional<List<String>> sourceAddresses(NodeIdentity self) {
    List<ManagerAddress> others = self.otherManagers();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            others.stream()
                .map(manager -> Addressing.socketAddress(manager.addr()))
                .flatMap(other -> SystemInterfaces.sourceFor(other).stream())
                .toList());
  }

  /**
   * Returns the new listen address. If it equalled the advertised address, it changes along with
   * it. Any other address is kept, unless it is gone and {@code --listen} names a local one.
   */
  private String listen(String stored, String oldHost, String advertised) {
    String host = Addressing.host(stored);
    if (host.equals(oldHost)) {
      return Addressing.withHost(stored, advertised);
    }
    return canListenOn(stored)
        ? stored
        : this.listen
            .map(Addressing::host)
            .filter(onThisMachine()::has)
            .map(next -> Addressing.withHost(stored, next))
            .orElse(stored);
  }

  /** The Raft port: on the advertised host, at the option's port or next to the cluster port. */
  String raftAddress(String listen, String advertise) {
    return Addressing.withPort(advertise, raftPort.orElseGet(() -> Addressing.port(listen) + 1));
  }
}
