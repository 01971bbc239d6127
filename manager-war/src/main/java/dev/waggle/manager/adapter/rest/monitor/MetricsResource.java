package dev.waggle.manager.adapter.rest.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.monitor.Exposition;
import dev.waggle.manager.core.reading.monitor.Monitor;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;

/**
 * Serves the node's metrics on a server shared with other applications. On the bundled server, the
 * servlet of MicroProfile Metrics handles this path.
 */
@RestResource
@Path("/metrics")
public class MetricsResource {
  private final Monitor monitor;

  @Inject
  public MetricsResource(Monitor monitor) {
    this.monitor = monitor;
  }

  @GET
  public Response scrape() {
    return Response.ok(Exposition.of(monitor.metrics()).getBytes(UTF_8), Exposition.CONTENT_TYPE)
        .build();
  }
}
