package dev.waggle.agent.core.lease;

import dev.waggle.agent.core.lease.AttachAnswer.Granted;
import dev.waggle.agent.core.lease.AttachAnswer.Refused;
import dev.waggle.agent.core.lease.AttachAnswer.Waiting;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.Attach.Step;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A container's pending attachment. It holds the address until the engine lists the container.
 *
 * <pre>
 * waiting → granted   by a lease, from this machine's IP range, or as the machine has the address
 * waiting → refused   the address is taken, or none is free and the container is about to run
 * </pre>
 */
final class Ticket {
  /** The timeout for the leader's answer. */
  static final long ANSWER_MILLIS = 5_000;

  /** The extra wait after a refusal, in which other nodes may release unused addresses. */
  static final long RELEASE_WAIT_MILLIS = 4_000;

  /** A create takes no lease once this many stopped containers hold one, as after cron jobs. */
  static final int MAX_STOPPED = 16;

  private final String id;
  private final Attach attach;
  private final long openedMillis;
  private OptionalLong refusedMillis = OptionalLong.empty();
  private Optional<Granted> granted = Optional.empty();
  private boolean needsLease;

  /**
   * The inputs of a decision other than the network.
   *
   * @param hasLeader whether the node has a session, and the table of that leader
   * @param alreadyHeld whether a container or another ticket has the wanted address already
   * @param starting other containers that the engine is giving an address of its choice
   * @param full whether the node has as many leases as it may
   */
  record Inputs(
      boolean hasLeader, boolean alreadyHeld, long starting, boolean full, long nowMillis) {}

  Ticket(String id, Attach attach, long nowMillis) {
    this.id = id;
    this.attach = attach;
    this.openedMillis = nowMillis;
  }

  AttachAnswer decide(Addresses network, Inputs inputs) {
    if (refusedMillis.isEmpty()
        && (inputs.full()
            || network.row().leasing().filter(l -> l.refused().contains(id)).isPresent())) {
      refusedMillis = OptionalLong.of(inputs.nowMillis());
    }
    AttachAnswer admission =
        network
            .leases()
            .filter(lease -> lease.isLeaseFor(id))
            .findFirst()
            .<AttachAnswer>map(lease -> new Granted(lease.addressOn(attach.network())))
            .orElseGet(() ->
                attach
                    .ip()
                    .map(ip -> decideFixedIp(network, ip, inputs))
                    .orElseGet(() -> decideAnyIp(network, inputs)));
    granted = admission instanceof Granted yes ? Optional.of(yes) : Optional.empty();
    needsLease = admission instanceof Waiting && !inputs.full();
    return admission;
  }

  private AttachAnswer decideFixedIp(Addresses network, String ip, Inputs inputs) {
    if (!network.isHostAddress(ip)) {
      return new Refused(
          400,
          "invalid config for network %s: invalid endpoint settings:\nno configured subnet or ip-range contain the IP address %s"
              .formatted(network.row().name(), ip));
    }
    if (attach.step() == Step.START && network.addressUse().isContested(ip)) {
      return refused(409, network, "Address already in use: a container of this node has " + ip);
    }
    // An unused lease is not trusted: a report that releases it may be in flight.
    if (network.slice().filter(slice -> slice.contains(Ipv4.number(ip))).isPresent()
        || (inputs.alreadyHeld()
            && (network.isInSlice(ip) || network.leases().anyMatch(one -> network.has(one, ip))))) {
      return new Granted(attach.ip());
    }
    Optional<String> owner = network.permanentHolder(ip);
    if (mayAsk(network, inputs) && (owner.isEmpty() || refusedMillis.isEmpty())) {
      return new Waiting();
    }
    return owner
        .or(() -> network.otherHolder(ip))
        .or(() -> refusedMillis.isPresent() ? Optional.of("the swarm") : Optional.empty())
        .map(holder -> refused(409, network, "Address already in use: " + holder + " has " + ip))
        .orElse(new Granted(attach.ip()));
  }

  /** A container that is only created needs no address yet: its start asks again. */
  private AttachAnswer decideAnyIp(Addresses network, Inputs inputs) {
    boolean fits = attach.step() == Step.CREATE || network.freeInSlice() > 0;
    boolean prefersSlice =
        switch (attach.step()) {
          case CREATE -> network.addressUse().stoppedWithFixedIp() >= MAX_STOPPED;
          case CONNECT -> false;
          case START -> network.freeInSlice() > inputs.starting();
        };
    if (fits && (prefersSlice || refusedMillis.isPresent() || !mayAsk(network, inputs))) {
      return new Granted(Optional.empty());
    }
    boolean canLease = network.row().leasing().isPresent();
    if (canLease && !isOverdue(inputs)) {
      return new Waiting();
    }
    String why =
        inputs.full()
            ? "this node has "
                + LeaseClaims.MAX_ADDRESSES
                + " addresses: remove containers that have ended"
            : refusedMillis.isPresent()
                ? "remove containers that have ended, or create the network with a larger --subnet"
                : canLease
                    ? "this node has none left, and no leader answers"
                    : "this node has none left: upgrade all managers to give it more";
    return refused(
        503, network, "could not find an available IP in " + network.row().subnet() + ": " + why);
  }

  private boolean mayAsk(Addresses network, Inputs inputs) {
    return inputs.hasLeader() && network.row().leasing().isPresent() && !isOverdue(inputs);
  }

  private boolean isOverdue(Inputs inputs) {
    return refusedMillis.isPresent()
        ? inputs.nowMillis() >= refusedMillis.getAsLong() + RELEASE_WAIT_MILLIS
        : inputs.nowMillis() >= openedMillis + ANSWER_MILLIS;
  }

  private static AttachAnswer refused(int status, Addresses network, String why) {
    return new Refused(status, "Could not attach to network " + network.row().name() + ": " + why);
  }

  NetworkId network() {
    return attach.network();
  }

  Optional<String> requestedIp() {
    return attach.ip();
  }

  long openedMillis() {
    return openedMillis;
  }

  Optional<String> grantedIp() {
    return granted.flatMap(Granted::ip);
  }

  boolean startsInSlice() {
    return attach.step() != Step.CREATE && granted.isPresent() && grantedIp().isEmpty();
  }

  Optional<LeaseClaims.Request> request() {
    return needsLease
        ? Optional.of(new LeaseClaims.Request(id, attach.network(), attach.ip()))
        : Optional.empty();
  }
}
