package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.WaggleWrites;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

/** Sets a node's availability, the only node change that the operator role may make. */
@RestResource
@Path(Paths.UPDATE_NODE)
public class NodeUpdateResource {
  private final Proposals proposals;

  @Inject
  public NodeUpdateResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @POST
  public Updated update(@PathParam("id") String id, byte[] body) {
    NodeId changed = proposals.submit(WaggleWrites.updateNode(id, body));
    return new Updated(proposals.stale().nodes().get(changed).map(one -> one.version().index()));
  }
}
