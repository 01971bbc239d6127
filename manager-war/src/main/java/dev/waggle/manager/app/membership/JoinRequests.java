package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.Addresses;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.SystemInterfaces;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.JoinToken;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.app.admission.ReachabilityCheck;
import dev.waggle.manager.core.commands.node.MixedAddresses;
import dev.waggle.manager.core.membership.lifecycle.JoinAnswer;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Cluster;
import dev.waggle.node.host.Routing;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.NodeCredentials;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The I/O of {@code swarm join}: validates, opens temporary listeners, and calls a manager. */
final class JoinRequests implements AutoCloseable {
  private final NodeAddresses addresses;
  private final InstantSource clock;
  private final Optional<SwarmJoinRequest> configured;
  private volatile Optional<ReachabilityCheck> greeter = Optional.empty();

  /**
   * @param configured the request from the node's {@code --join} option
   */
  JoinRequests(
      NodeAddresses addresses, InstantSource clock, Optional<SwarmJoinRequest> configured) {
    this.addresses = addresses;
    this.clock = clock;
    this.configured = configured;
  }

  Optional<PendingJoin> configured() {
    return configured.map(this::toPendingJoin);
  }

  /** Validates a join request as far as is possible locally. */
  PendingJoin prepare(SwarmJoinRequest request) {
    PendingJoin join = toPendingJoin(request);
    // The --join option skips this check: at boot the machine may have no address yet.
    addresses.requireFamilyOf(join.remote());
    return join;
  }

  private PendingJoin toPendingJoin(SwarmJoinRequest request) {
    Addresses.Resolved resolved = addresses.forJoin(request);
    String remote = Addresses.remote(request.remoteAddrs().orElse(List.of())).toString();
    String token = request.joinToken().orElse("");
    if (!token.isEmpty() && JoinToken.parse(token).isEmpty()) {
      throw new RejectedException(JoinToken.INVALID);
    }
    NodeKey key = NodeKey.generate();
    return new PendingJoin(
        remote,
        token,
        key.pem(),
        key.request(),
        resolved.listen().toString(),
        resolved.advertise().map(Object::toString),
        resolved.dataPath(),
        request.availability().map(_ -> NodeAvailability.parse(request.availability())));
  }

  /** Answers the managers' reachability check on both ports until {@link #close}. */
  void openListeners(PendingJoin join) {
    InetSocketAddress cluster = Addressing.socketAddress(join.listen());
    InetSocketAddress raft =
        Addressing.socketAddress(addresses.raftAddress(join.listen(), join.listen()));
    greeter = Optional.of(ReachabilityCheck.open(cluster, raft, new SecureRandom()));
  }

  /**
   * Makes one attempt to join.
   *
   * @throws RejectedException if the join is refused
   */
  JoinAnswer tryJoin(PendingJoin join, Duration timeout) throws InterruptedException {
    NodeKey key = new NodeKey(join.key(), join.certificateRequest());
    String remote = Routing.dialable(join.remote());
    JoinOutcome<JoinGrant> outcome =
        new JoinClient(clock, timeout).join(remote, request(join, remote, timeout), key);
    return switch (outcome) {
      case JoinOutcome.Granted<JoinGrant> granted -> {
        JoinGrant grant = granted.grant();
        yield new JoinAnswer.Granted(
            grant,
            new NodeCredentials(
                grant.certificate(), join.key(), granted.certificate().root().pem()),
            addresses.listeners(
                join.listen(), grant.addr(), join.dataPath(), join.advertise().orElse("")));
      }
      case JoinOutcome.Unanswered<JoinGrant> unanswered ->
          new JoinAnswer.Unanswered(unanswered.why(), unanswered.reached());
      case JoinOutcome.Refused<JoinGrant>(Rejection refusal) -> {
        // At boot, a host name is dialed over IPv6 until DHCP has assigned an IPv4 address.
        if (configured.isPresent()
            && !remote.equals(join.remote())
            && MixedAddresses.asksForIpv4(refusal)) {
          yield new JoinAnswer.Unanswered(refusal.message(), false);
        }
        throw new RejectedException(refusal);
      }
    };
  }

  private JoinRequest request(PendingJoin join, String remote, Duration timeout) {
    Optional<String> advertised =
        join.advertise()
            .or(() ->
                SystemInterfaces.stableSourceFor(Addressing.socketAddress(remote))
                    .map(host -> Addressing.withHost(join.listen(), host)));
    return new JoinRequest(
        join.token(),
        join.certificateRequest(),
        join.availability(),
        Optional.of(advertised.orElse(":" + Addressing.port(join.listen()))),
        Optional.of(
            advertised
                .map(advertise -> addresses.raftAddress(join.listen(), advertise))
                .orElse(
                    ":" + Addressing.port(addresses.raftAddress(join.listen(), join.listen())))),
        join.dataPath(),
        Optional.of(greeter.orElseThrow().greeting()),
        OptionalLong.of(Cluster.FORMAT),
        OptionalLong.of(timeout.toMillis()),
        Optional.of(Release.CURRENT));
  }

  @Override
  public void close() {
    greeter.ifPresent(ReachabilityCheck::close);
    greeter = Optional.empty();
  }
}
