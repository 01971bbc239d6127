package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.RenewGrant;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.decision.RejectedException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;

/**
 * The source of a node's next certificate. A leader signs its own without a connection, because its
 * current one may have expired. Any other node requests it from the leader, through whichever
 * manager answers.
 */
final class NextCertificate implements Renewal.Issuer {
  private static final Logger LOG = System.getLogger(NextCertificate.class.getName());
  private static final long LOOK_NANOS = TimeUnit.HOURS.toNanos(1);

  private final NodeRuntime runtime;
  private final LeaderAdmission admission;
  private final JoinClient client;
  private final LeaderCertificates certificates;
  private long lookedNanos = System.nanoTime() - LOOK_NANOS;

  NextCertificate(NodeRuntime runtime, LeaderAdmission admission, JoinClient client) {
    this.runtime = runtime;
    this.admission = admission;
    this.client = client;
    this.certificates = new LeaderCertificates(runtime.current(), runtime.clock());
  }

  @Override
  public JoinOutcome<RenewGrant> ask(ManagerAddress manager, NodeIdentity self, NodeKey key)
      throws InterruptedException {
    return runtime.current().thisNodeLeads()
        ? own(self, key)
        : client.renew(runtime.heldTls(), manager.addr(), key, self.listeners().raft());
  }

  private JoinOutcome<RenewGrant> own(NodeIdentity self, NodeKey key) {
    NodeCertificate held = runtime.certificate();
    try {
      RenewGrant grant =
          admission.renew(self.nodeId(), JoinClient.request(held, key, self.listeners().raft()));
      return JoinClient.renewed(held, key, grant);
    } catch (RejectedException e) {
      return new JoinOutcome.Unanswered<>(e.rejection().message());
    }
  }

  @Override
  public boolean isTaken(NodeCertificate next, ManagerAddress by) throws InterruptedException {
    return client.isTaken(runtime.tls(next), by.addr());
  }

  @Override
  public void pollOthers() {
    long now = System.nanoTime();
    if (runtime.current().thisNodeLeads() && now - lookedNanos >= LOOK_NANOS) {
      lookedNanos = now;
      try {
        certificates.noteEnds(runtime::issued);
      } catch (RejectedException e) {
        LOG.log(Level.DEBUG, "cannot check for expired certificates, retrying later", e);
      }
    }
  }
}
