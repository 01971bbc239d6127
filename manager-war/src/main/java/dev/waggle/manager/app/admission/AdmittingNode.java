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

/** The local node, as the code that admits joining nodes needs it. */
public interface AdmittingNode {

  CurrentManager current();

  ExternalCaWatch externalCa();

  /** Returns the clock for checking the validity of certificates. */
  InstantSource clock();

  /** Returns the node's identity; empty while its ports are closed. */
  Optional<NodeIdentity> identity();

  Optional<NodeCredentials> credentials();

  /** Returns the TLS context of the certificate on disk, for client and server connections. */
  ReloadableTls currentTls();

  boolean isOwnCertificate(X509Certificate presented);

  IssuedCertificates issuedTo(Node node);

  /** Answers a query for this manager's epoch, which counts recreations of the swarm. */
  EpochStatus epochStatus(NodeIdentity self, Optional<NodeId> caller);
}
