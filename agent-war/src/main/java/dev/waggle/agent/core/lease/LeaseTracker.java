package dev.waggle.agent.core.lease;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the addresses that a node's standalone containers use, and the tickets of pending
 * attachments. The engine is the source of truth, so a crash loses nothing. Not thread-safe.
 */
public final class LeaseTracker {
  /** The expiry of a ticket that is never completed. Exceeds the API proxy's engine timeout. */
  static final long TICKET_MILLIS = 11 * 60_000;

  private final Map<String, Ticket> tickets = new LinkedHashMap<>();
  private final Set<String> completed = new HashSet<>();

  /** Addresses that stopped containers gave up until their next start. The table may lag. */
  private final Set<MemberRow.Address> yielded = new HashSet<>();

  private Map<NetworkId, AddressUse> useByNetwork = Map.of();
  private LeaseClaims lastClaims = LeaseClaims.NONE;

  /** The networks that take standalone containers. */
  public static List<NetworkRow> networksOf(DesiredNetworks desired) {
    return desired.table().networks().stream().filter(NetworkRow::attachable).toList();
  }

  /** Opens a ticket for an attachment. {@code id} must be random. */
  public void open(String id, Attach attach, long nowMillis) {
    tickets.put(id, new Ticket(id, attach, nowMillis));
  }

  /**
   * Decides a ticket. Call it again while it returns {@link AttachAnswer.Waiting}.
   *
   * @param hasLeader whether the node has a session, and the desired state is from a leader
   */
  public AttachAnswer decide(
      String id, Optional<DesiredNetworks> desired, boolean hasLeader, long nowMillis) {
    Ticket ticket = tickets.get(id);
    Optional<Addresses> network =
        desired.stream()
            .flatMap(this::networks)
            .filter(one -> ticket != null && ticket.network().equals(one.row().id()))
            .findFirst();
    if (ticket == null || network.isEmpty()) {
      tickets.remove(id);
      return new AttachAnswer.Refused(404, "network not found");
    }
    Ticket.Inputs inputs =
        new Ticket.Inputs(
            hasLeader,
            ticket
                .requestedIp()
                .filter(ip -> !yielded.contains(MemberRow.Address.of(ticket.network(), ip)))
                .filter(ip -> usedIps(network.get()).anyMatch(ip::equals))
                .isPresent(),
            ticketsOn(ticket.network()).filter(Ticket::startsInSlice).count(),
            networks(network.get().desired()).flatMap(this::usedIps).count()
                >= LeaseClaims.MAX_ADDRESSES,
            nowMillis);
    AttachAnswer admission = ticket.decide(network.get(), inputs);
    if (admission instanceof AttachAnswer.Refused) {
      tickets.remove(id);
    }
    ticket.grantedIp().ifPresent(ip -> yielded.remove(MemberRow.Address.of(ticket.network(), ip)));
    return admission;
  }

  /** Completes a ticket: the engine has attached the container, or has refused it. */
  public void complete(String id) {
    if (tickets.containsKey(id)) {
      completed.add(id);
    }
  }

  /** Returns the completed and expired tickets. A container listing that starts now ends them. */
  public Set<String> finishedTickets(long nowMillis) {
    return tickets.entrySet().stream()
        .filter(ticket ->
            completed.contains(ticket.getKey())
                || nowMillis - ticket.getValue().openedMillis() >= TICKET_MILLIS)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * Applies a container listing from the engine.
   *
   * @param ended the result of {@link #finishedTickets} from before the listing started
   */
  public void onListed(Map<NetworkId, AddressUse> uses, Set<String> ended) {
    useByNetwork = Map.copyOf(uses);
    tickets.keySet().removeAll(ended);
    completed.removeAll(ended);
    yielded.removeIf(at ->
        useByNetwork
            .getOrDefault(at.network(), AddressUse.NONE)
            .fixed()
            .noneMatch(at.ip()::equals));
  }

  /** Returns the networks with a pending attachment, which therefore need their bridge. */
  public Set<NetworkId> awaitedNetworks() {
    return tickets.values().stream().map(Ticket::network).collect(Collectors.toSet());
  }

  /** Whether there is no ticket, network or container, so that the engine need not be polled. */
  public boolean isEmpty() {
    return tickets.isEmpty() && useByNetwork.values().stream().allMatch(AddressUse.NONE::equals);
  }

  public boolean hasBridge(NetworkId network) {
    return useByNetwork.getOrDefault(network, AddressUse.NONE).range().isPresent();
  }

  /**
   * Returns the claims for the node's report; empty until the engine has been asked about all
   * networks.
   *
   * @param desired from a leader, with its idle networks: an older one may lack a network
   * @param stored the desired state that a restart would begin with
   */
  public Optional<LeaseClaims> claims(DesiredNetworks desired, Optional<DesiredNetworks> stored) {
    if (!networksOf(desired).stream().map(NetworkRow::id).allMatch(useByNetwork::containsKey)) {
      return Optional.empty();
    }
    List<LeaseClaims.Kept> kept = new ArrayList<>();
    List<NetworkId> returned = new ArrayList<>();
    for (Addresses network :
        networks(desired).filter(one -> one.row().leasing().isPresent()).toList()) {
      List<String> ips = ipsToKeep(network);
      if (!ips.isEmpty()) {
        kept.add(new LeaseClaims.Kept(network.row().id(), ips));
      }
      if (canReturnSlice(network, stored)) {
        returned.add(network.row().id());
      }
    }
    List<LeaseClaims.Request> requests =
        tickets.values().stream().flatMap(ticket -> ticket.request().stream()).toList();
    if (!lastClaims.equals(new LeaseClaims(kept, requests, returned, lastClaims.serial()))) {
      lastClaims = new LeaseClaims(kept, requests, returned, lastClaims.serial() + 1);
    }
    return Optional.of(lastClaims);
  }

  /** Returns the leases to keep, except those that another node on the same engine holds. */
  private List<String> ipsToKeep(Addresses network) {
    Set<String> siblingLeases =
        network
            .leases()
            .filter(lease -> !lease.node().equals(network.desired().self()))
            .flatMap(lease -> lease.addresses().stream())
            .map(MemberRow.Address::ip)
            .collect(Collectors.toSet());
    NetworkId id = network.row().id();
    ipsToYield(network).forEach(ip -> yielded.add(MemberRow.Address.of(id, ip)));
    return usedIps(network)
        .filter(ip ->
            !yielded.contains(MemberRow.Address.of(id, ip)) || network.addressUse().isActiveAt(ip))
        .filter(ip ->
            network.isHostAddress(ip) && !network.isInSlice(ip) && !siblingLeases.contains(ip))
        .sorted()
        .toList();
  }

  /** Returns the addresses of stopped containers that another machine wants, as Docker allows. */
  private Set<String> ipsToYield(Addresses network) {
    return network.row().leasing().stream()
        .flatMap(leasing -> leasing.wanted().stream())
        .filter(ip -> network.addressUse().fixed().anyMatch(ip::equals))
        .filter(network.addressUse()::canRelease)
        .filter(ip ->
            ticketsOn(network.row().id()).noneMatch(one -> one.grantedIp().equals(Optional.of(ip))))
        .collect(Collectors.toSet());
  }

  /**
   * Whether this node can give back its slice of the subnet, which the leader has recalled. The
   * recall must be on disk first, or after a crash the older table would offer the slice again.
   */
  private boolean canReturnSlice(Addresses network, Optional<DesiredNetworks> stored) {
    DesiredNetworks desired = network.desired();
    NetworkRow row = network.row();
    Optional<Subnet> slice = Slices.of(desired.self(), row);
    boolean isRecalled =
        row.isRecalledFrom(desired.self())
            && stored.stream()
                .flatMap(old -> old.table().networks().stream())
                .anyMatch(old -> old.id().equals(row.id()) && old.isRecalledFrom(desired.self()));
    // Unless the network is idle, the engine may be creating it right now, from an older table.
    Optional<Subnet> range = network.addressUse().range();
    boolean isUnused = range.isPresent() ? !range.equals(slice) : desired.idle().contains(row.id());
    return isRecalled
        && isUnused
        && slice
            .filter(own -> usedIps(network).noneMatch(ip -> own.contains(Ipv4.number(ip))))
            .isPresent();
  }

  private Stream<String> usedIps(Addresses network) {
    return Stream.concat(
            network.addressUse().fixed(),
            ticketsOn(network.row().id()).flatMap(ticket -> ticket.grantedIp().stream()))
        .distinct();
  }

  private Stream<Ticket> ticketsOn(NetworkId network) {
    return tickets.values().stream().filter(ticket -> ticket.network().equals(network));
  }

  private Stream<Addresses> networks(DesiredNetworks desired) {
    return networksOf(desired).stream()
        .map(row ->
            new Addresses(desired, row, useByNetwork.getOrDefault(row.id(), AddressUse.NONE)));
  }
}
