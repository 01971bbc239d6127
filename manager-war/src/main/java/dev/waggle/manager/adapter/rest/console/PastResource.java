package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.history.HistoryReach;
import dev.waggle.manager.core.reading.history.HistoryReader;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.InstantSource;
import java.util.Map;

/** Serves the console's views for a past time, from this manager's own state and history. */
@RestResource
@Path(Paths.PAST)
public class PastResource {
  private final HistoryReader history;
  private final Proposals proposals;
  private final PastViews views;

  @Inject
  public PastResource(HistoryReader history, Proposals proposals) {
    this.history = history;
    this.proposals = proposals;
    this.views = new PastViews(history, InstantSource.system());
  }

  @GET
  @Path("reach")
  public HistoryReach reach() {
    return history.reach().orThrow();
  }

  @GET
  @Path("{view}")
  public Map<String, Object> view(@PathParam("view") String view, @Context UriInfo uri) {
    return views.answer(proposals.stale(), view, uri.getQueryParameters());
  }

  @GET
  @Path("{view}/{id}")
  public Map<String, Object> objectView(
      @PathParam("view") String view, @PathParam("id") String id, @Context UriInfo uri) {
    return views.answer(proposals.stale(), view + "/" + id, uri.getQueryParameters());
  }
}
