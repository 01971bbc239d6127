package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;

/** What admission needs to know of the node that it runs on. */
public interface AdmittingNode {

  CurrentManager current();

  ExternalCaWatch externalCa();

  /** Returns the clock for checking the validity of certificates. */
  InstantSource clock();

  /** Returns the node's identity; empty while its ports are closed. */
  Optional<NodeIdentity> identity();

  Optional<NodeCredentials> credentials();

  /** Returns the TLS context of the certificate on disk, for client and server connections. */
  ReloadableTls heldTls();

  boolean isOwn(X509Certificate presented);

  IssuedCertificates issued(Node node);

  /** Returns this manager's answer to a query for its epoch. */
  EpochStatus epochStatus(NodeIdentity self, Optional<NodeId> asking);
}
