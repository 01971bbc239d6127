package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import java.util.List;

/** The operations on remote clients that need the CA's key or the clock. Both calls block. */
public interface ClientIssuer {
  /**
   * Adds the client and signs its certificate.
   *
   * @throws RejectedException if the request is wrong or the swarm refuses it
   */
  ClientGrant add(ClientRequest request, Proposals proposals);

  /** Lists all stored clients with their current state. */
  List<ClientSummary> list(Proposals proposals);
}
