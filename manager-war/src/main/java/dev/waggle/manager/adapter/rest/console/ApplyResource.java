package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.Requests;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;

/** Several writes in one transaction: all of them, or none. */
@RestResource
@Path(Paths.APPLY)
public class ApplyResource {
  private final Proposals proposals;
  private final ManagerView managers;
  private final HostEngine engine;

  @Inject
  public ApplyResource(Proposals proposals, ManagerView managers, HostEngine engine) {
    this.proposals = proposals;
    this.managers = managers;
    this.engine = engine;
  }

  /** The gate admits only administrators. */
  @POST
  public Requests.Answers apply(byte[] body) {
    Requests requests = Requests.parse(body, managers::log, engine.secretDrivers()::require, true);
    return requests.answers(proposals.submit(requests.command()));
  }
}
