package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import java.util.List;

/**
 * Port: the operations on remote clients that need the CA's key or the clock. Both calls block, as
 * those of the proposals.
 */
public interface ClientIssuer {
  /**
   * Adds the client and signs its certificate.
   *
   * @throws RejectedException if the request is wrong or the swarm refuses it
   */
  ClientGrant add(ClientRequest request, Proposals proposals);

  /** All clients that the swarm remembers, as they stand now. */
  List<ClientSummary> list(Proposals proposals);
}
