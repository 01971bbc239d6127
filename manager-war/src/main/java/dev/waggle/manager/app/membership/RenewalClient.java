package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Issued;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.SigningRequest;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.TryCertificate;
import dev.waggle.manager.core.membership.lifecycle.Validity;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RenewGrant;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/**
 * Fetches this node's next certificate. A leader signs its own without a connection, because its
 * current one may have expired. Any other node asks a manager, which forwards to the leader.
 */
final class RenewalClient {
  private static final Logger LOG = System.getLogger(RenewalClient.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private final NodeRuntime runtime;
  private final Admission admission;
  private final JoinClient client;

  RenewalClient(NodeRuntime runtime, Admission admission) {
    this.runtime = runtime;
    this.admission = admission;
    this.client = new JoinClient(runtime.clock(), TIMEOUT);
  }

  Validity currentValidity() {
    NodeCredentials current = runtime.requireCredentials();
    return NodeCertificate.of(current).validity(current.trustMark());
  }

  SigningRequest key(boolean reuse) {
    NodeKey key = reuse ? NodeKey.of(runtime.certificate()) : NodeKey.generate();
    return new SigningRequest(key.pem(), key.request());
  }

  Optional<Issued> renew(NextCertificate query) throws InterruptedException {
    NodeKey key = new NodeKey(query.key().key(), query.key().request());
    NodeIdentity self = query.self();
    JoinOutcome<RenewGrant> outcome =
        runtime.current().thisNodeLeads()
            ? renewLocally(self, key)
            : client.renew(
                runtime.currentTls(), query.manager().addr(), key, self.listeners().raft());
    if (outcome instanceof JoinOutcome.Granted<RenewGrant> granted) {
      RenewGrant grant = granted.grant();
      NodeCredentials next = new NodeCredentials(grant.certificate(), key.pem(), grant.root());
      return Optional.of(new Issued(grant, next, granted.certificate().validity(next.trustMark())));
    }
    LOG.log(Level.DEBUG, "no certificate from {0}: {1}", query.manager(), outcome);
    return Optional.empty();
  }

  private JoinOutcome<RenewGrant> renewLocally(NodeIdentity self, NodeKey key) {
    NodeCertificate current = runtime.certificate();
    try {
      RenewGrant grant =
          admission.renew(self.nodeId(), JoinClient.request(current, key, self.listeners().raft()));
      return JoinClient.checkRenewal(current, key, grant);
    } catch (RejectedException e) {
      return new JoinOutcome.Unanswered<>(e.rejection().message());
    }
  }

  boolean isAccepted(TryCertificate query) throws InterruptedException {
    return client.isAccepted(runtime.tls(NodeCertificate.of(query.next())), query.manager().addr());
  }
}
