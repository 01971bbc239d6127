package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.deciders.schedule.PlacementReport;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.SecurityContext;
import java.util.SortedMap;

/** Explains for each node why a task can or cannot run there. Docker has no equivalent. */
@RestResource
@Path(Paths.EXPLAIN)
public class ExplainResource {
  private final Proposals proposals;
  private final ManagerView managers;

  @Inject
  public ExplainResource(Proposals proposals, ManagerView managers) {
    this.proposals = proposals;
    this.managers = managers;
  }

  @GET
  public PlacementReport explain(@PathParam("id") String id, @Context SecurityContext caller) {
    ClusterState state = proposals.read();
    SortedMap<NodeId, LiveStatus> statuses = managers.liveStatuses();
    Task task = References.task(state, id).orThrow();
    PlacementReport report =
        PlacementReport.of(state, task, node -> LiveStatus.isReady(statuses, node));
    // An engine's error may quote the environment or the arguments.
    return caller.isUserInRole(ConsoleRole.ADMINISTRATOR.apiName())
        ? report
        : report.withErr(Texts.error(state, task));
  }
}
