package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.security.IssuedCertificates;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.ManagerLife;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;

/** What admission needs to know of the node that it runs on. */
public interface AdmittingNode {

  CurrentManager current();

  ExternalCaWatch externalCa();

  /** Says which certificates are valid. */
  InstantSource clock();

  /** Empty while its ports are closed. */
  Optional<NodeIdentity> identity();

  Optional<NodeCredentials> credentials();

  /** The certificate on disk, as both sides of this node's connections use it. */
  ReloadableTls heldTls();

  boolean isOwn(X509Certificate presented);

  IssuedCertificates issued(Node node);

  /** What it answers when it is asked for its epoch. */
  ManagerLife life(NodeIdentity self, Optional<NodeId> asking);
}
