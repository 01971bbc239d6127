package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.list.CachedList;
import dev.waggle.manager.adapter.rest.list.JsonCache;
import dev.waggle.manager.core.reading.lists.TaskAnswers;
import dev.waggle.manager.core.reading.lists.TaskList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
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
import java.util.Map;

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
    Map<String, List<String>> wanted = FilterParameter.parse(filters);
    List<Task> tasks = TaskList.of(state, wanted).orThrow();
    KeyScope scope = KeyScope.of(proposals);
    if (scope.key().isPresent()) {
      wanted.getOrDefault("service", List.of()).forEach(name -> scope.service(state, name));
      return tasks.stream()
          .filter(task -> scope.sees(state, task))
          .map(task -> KeyScope.withoutValues(TaskAnswers.forApi(state, task)))
          .toList();
    }
    return new CachedList<>(
        jsonCache, tasks, task -> TaskAnswers.template(state, task), TaskAnswers::forApi);
  }

  @GET
  @Path("{id}")
  public Task inspect(@PathParam("id") String id) {
    ClusterState state = proposals.read();
    KeyScope scope = KeyScope.of(proposals);
    Task task = TaskAnswers.forApi(state, scope.task(state, id));
    return scope.key().isEmpty() ? task : KeyScope.withoutValues(task);
  }

  @GET
  @Path("{id}/logs")
  public Response logs(
      @Context HttpServletRequest request, @Context UriInfo uri, @PathParam("id") String id) {
    LogRequestCheck logs =
        new LogRequestCheck(uri.getQueryParameters(), ApiVersionFilter.of(request));
    ClusterState state = proposals.read();
    return logs.answer(logs.ofTask(state, KeyScope.of(proposals).task(state, id).key()));
  }
}
