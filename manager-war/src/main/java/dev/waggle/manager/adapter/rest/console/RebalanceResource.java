package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;

/** Reports which tasks a rebalance would move, and why the others stay. */
@RestResource
@Path(Paths.REBALANCE)
public class RebalanceResource {
  private final Proposals proposals;
  private final ViewSource views;

  @Inject
  public RebalanceResource(Proposals proposals, ViewSource views) {
    this.proposals = proposals;
    this.views = views;
  }

  @GET
  public RebalanceReport explain() {
    // After this read, this manager's state has every write that was acknowledged.
    proposals.read();
    return views.now().rebalance();
  }
}
