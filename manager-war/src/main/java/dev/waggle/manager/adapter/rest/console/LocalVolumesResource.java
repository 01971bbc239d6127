package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.reading.data.VolumeScan;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.node.WorkLimiter;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.time.Duration;

/** The volumes on the nodes' own disks. */
@RestResource
@Path(Paths.LOCAL_VOLUMES)
public class LocalVolumesResource {
  private static final int MAX_WAITING = 4;

  private final Proposals proposals;
  private final NodeDisks disks;

  /** One listing at a time, because each queries all nodes and holds their answers in memory. */
  private final WorkLimiter limiter = new WorkLimiter(1, MAX_WAITING, Duration.ofSeconds(15));

  @Inject
  public LocalVolumesResource(Proposals proposals, NodeDisks disks) {
    this.proposals = proposals;
    this.disks = disks;
  }

  @GET
  public VolumeListing list(@QueryParam("sizes") @DefaultValue("") String sizes) {
    boolean withSizes = QueryFlag.strict("sizes", sizes);
    return limiter.run(() -> queryNodes(withSizes), LocalVolumesResource::busy);
  }

  /** Reads the state first, or a volume recorded after the nodes answered would seem missing. */
  private VolumeListing queryNodes(boolean withSizes) {
    VolumeScan scan = new VolumeScan(proposals.read());
    return scan.listing(disks.ask(scan.nodes(), scan.query().withSizes(withSizes)));
  }

  private static VolumeListing busy() {
    throw RejectedException.unavailable("too many clients are listing volumes: try again");
  }
}
