package dev.waggle.manager.adapter.rest.peer;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.agents.dispatch.LiveStatusAnswer;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.SecurityContext;

/** Serves other managers the node statuses that only the leader keeps in memory. */
@RestResource
@Path(Paths.LIVE_STATUS)
public class LiveStatusResource {
  private final ManagerView managers;

  @Inject
  public LiveStatusResource(ManagerView managers) {
    this.managers = managers;
  }

  @GET
  public LiveStatusAnswer liveStatuses(@Context SecurityContext caller) {
    CallerNode.manager(caller);
    return new LiveStatusAnswer(managers.liveStatuses());
  }
}
