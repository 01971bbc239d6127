package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import java.util.List;
import java.util.Optional;

/** The operations on remote clients that need the CA's key or the clock. Both calls block. */
public interface ClientIssuer {
  /**
   * Adds the client and signs its certificate.
   *
   * @param stack the only one that the client may change; empty for root
   * @throws RejectedException if the request is wrong or the swarm refuses it
   */
  ClientGrant add(ClientRequest request, Optional<String> stack, Proposals proposals);

  /** Lists all stored clients with their current state. */
  List<ClientSummary> list(Proposals proposals);
}
