package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.adapter.rest.write.NodeWrite;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.manager.core.reading.lists.NodeList;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.NodeSpec;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** {@code /nodes}. */
@RestResource
@Path("/nodes")
public class NodesResource {
  private final Proposals proposals;
  private final ManagerView managers;

  @Inject
  public NodesResource(Proposals proposals, ManagerView managers) {
    this.proposals = proposals;
    this.managers = managers;
  }

  @GET
  public List<Node> list(@QueryParam("filters") @DefaultValue("") String filters) {
    return NodeList.of(proposals.read(), FilterParameter.parse(filters)).orThrow().stream()
        .map(this::toApi)
        .toList();
  }

  @GET
  @Path("{id}")
  public Node inspect(@PathParam("id") String id) {
    return toApi(References.node(proposals.read(), id).orThrow());
  }

  private Node toApi(Node node) {
    LiveStatus live = managers.liveStatuses().get(node.id());
    Node current = live == null ? node : node.withStatus(live.applyTo(node.status()));
    return ManagerNodes.withManagerStatus(current, managers);
  }

  @POST
  @Path("{id}/update")
  public Response update(
      @PathParam("id") String id,
      @QueryParam("version") @DefaultValue("") String version,
      byte[] body) {
    proposals.submit(NodeWrite.update(id, version, body, managers::log));
    return ObjectWarnings.addTo(
        EmptyAnswer.ok(), ObjectWarnings.unknown(RequestBody.decode(body, NodeSpec.class)));
  }

  @DELETE
  @Path("{id}")
  public Response remove(
      @PathParam("id") String id, @QueryParam("force") @DefaultValue("") String force) {
    proposals.submit(NodeWrite.remove(id, force));
    return EmptyAnswer.ok();
  }
}
