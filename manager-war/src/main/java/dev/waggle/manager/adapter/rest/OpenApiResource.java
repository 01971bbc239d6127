package dev.waggle.manager.adapter.rest;

import dev.waggle.dispatch.Paths;
import dev.waggle.manager.adapter.rest.openapi.OpenApi;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.Map;

/** The API's description. It is made for each request, so a node that is not asked pays nothing. */
@RestResource
@Path(Paths.OPENAPI)
public class OpenApiResource {
  @GET
  public Map<String, Object> describe() {
    return OpenApi.document();
  }
}
