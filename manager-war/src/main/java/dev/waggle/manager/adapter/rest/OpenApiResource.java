package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.openapi.OpenApi;
import dev.waggle.protocol.Paths;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.Map;

/** Serves the OpenAPI document. It is built for each request, and costs nothing otherwise. */
@RestResource
@Path(Paths.OPENAPI)
public class OpenApiResource {
  @GET
  public Map<String, Object> describe() {
    return OpenApi.document();
  }
}
