package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.console.ViewAnswer;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;

/** Serves the console's views from this manager's own state. The gate also streams them. */
@RestResource
@Path(Paths.VIEW)
public class ViewResource {
  private final ViewSource views;

  @Inject
  public ViewResource(ViewSource views) {
    this.views = views;
  }

  @GET
  @Path("{view}")
  public ViewAnswer list(@PathParam("view") String view, @Context UriInfo uri) {
    return answer(view, uri);
  }

  @GET
  @Path("services/{id}")
  public ViewAnswer service(@PathParam("id") String id, @Context UriInfo uri) {
    return answer("services/" + id, uri);
  }

  @GET
  @Path("networks/{id}")
  public ViewAnswer network(@PathParam("id") String id, @Context UriInfo uri) {
    return answer("networks/" + id, uri);
  }

  private ViewAnswer answer(String path, UriInfo uri) {
    ViewQuery query = ViewQuery.parse(path, uri.getQueryParameters());
    return views.now().answer(query);
  }
}
