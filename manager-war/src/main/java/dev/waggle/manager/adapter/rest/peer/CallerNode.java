package dev.waggle.manager.adapter.rest.peer;

import dev.waggle.manager.core.state.Rejection.ByEngine;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import jakarta.ws.rs.core.SecurityContext;
import java.util.Optional;

/** The node that sent a request. The gate names it {@code node ID manager|worker CLUSTER}. */
final class CallerNode {
  private static final String PREFIX = "node ";

  private CallerNode() {}

  /** Returns the calling node, or rejects any other caller with 403. */
  static NodeId of(SecurityContext caller) {
    return ifAny(caller)
        .orElseThrow(() ->
            new RejectedException(
                new ByEngine(
                    EngineKind.FORBIDDEN,
                    "only nodes of the swarm may call this endpoint: present a node"
                        + " certificate")));
  }

  /** Returns the calling node; empty if the caller is not a node. */
  static Optional<NodeId> ifAny(SecurityContext caller) {
    String name = caller.getUserPrincipal() == null ? "" : caller.getUserPrincipal().getName();
    return name.startsWith(PREFIX) ? Optional.of(new NodeId(name.split(" ")[1])) : Optional.empty();
  }

  /** Returns the calling manager, or rejects any other caller with 403. */
  static NodeId manager(SecurityContext caller) {
    if (!caller.isUserInRole("manager")) {
      throw new RejectedException(
          new ByEngine(
              EngineKind.FORBIDDEN,
              "only managers may call this endpoint: present a manager certificate"));
    }
    return of(caller);
  }
}
