package dev.waggle.manager.adapter.rest.monitor;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.monitor.Monitor;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Serves the node's checks in the format of MicroProfile Health, on a server shared with other
 * applications. On the bundled server, the server's own servlet handles this path.
 */
@RestResource
@Path("/health")
public class HealthResource {
  private final Monitor monitor;

  @Inject
  public HealthResource(Monitor monitor) {
    this.monitor = monitor;
  }

  @GET
  public Response all() {
    return answer(List.of(monitor.agent(), monitor.manager(), monitor.live()));
  }

  @GET
  @Path("{kind}")
  public Response ofKind(@PathParam("kind") String kind) {
    return switch (kind) {
      case "ready" -> answer(List.of(monitor.agent(), monitor.manager()));
      case "live" -> answer(List.of(monitor.live()));
      case "started" -> answer(List.of());
      default -> throw new NotFoundException();
    };
  }

  private static Response answer(List<Monitor.Check> checks) {
    boolean up = checks.stream().allMatch(check -> check.failure().isEmpty());
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("status", up ? "UP" : "DOWN");
    body.put("checks", checks.stream().map(HealthResource::toJson).toList());
    return Response.status(up ? 200 : 503).entity(body).build();
  }

  private static Map<String, Object> toJson(Monitor.Check check) {
    Map<String, Object> data = new TreeMap<>(check.data());
    check.failure().ifPresent(reason -> data.put("reason", reason));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", check.name());
    json.put("status", check.failure().isEmpty() ? "UP" : "DOWN");
    json.put("data", data);
    return json;
  }
}
