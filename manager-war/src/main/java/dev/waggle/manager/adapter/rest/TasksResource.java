package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.list.CachedList;
import dev.waggle.manager.adapter.rest.list.JsonCache;
import dev.waggle.manager.core.reading.lists.TaskAnswers;
import dev.waggle.manager.core.reading.lists.TaskList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.object.Task;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;

/** {@code /tasks}. */
@RestResource
@Path("/tasks")
public class TasksResource {
  private final Proposals proposals;
  private final JsonCache jsonCache = new JsonCache();

  @Inject
  public TasksResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @GET
  public List<Task> list(@QueryParam("filters") @DefaultValue("") String filters) {
    ClusterState state = proposals.read();
    return new CachedList<>(
        jsonCache,
        TaskList.of(state, FilterParameter.parse(filters)).orThrow(),
        task -> TaskAnswers.template(state, task),
        TaskAnswers::forApi);
  }

  @GET
  @Path("{id}")
  public Task inspect(@PathParam("id") String id) {
    ClusterState state = proposals.read();
    return TaskAnswers.forApi(state, References.task(state, id).orThrow());
  }

  @GET
  @Path("{id}/logs")
  public Response logs(
      @Context HttpServletRequest request, @Context UriInfo uri, @PathParam("id") String id) {
    LogRequestCheck logs =
        new LogRequestCheck(uri.getQueryParameters(), ApiVersionFilter.of(request));
    return logs.answer(logs.ofTask(proposals.read(), id));
  }
}
