package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.api.EngineVersion;
import dev.waggle.node.WaggleVersion;
import dev.waggle.protocol.Headers;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HEAD;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code /_ping}, {@code /version} and {@code /info}: they answer whatever state the swarm is in.
 */
@RestResource
@Path("/")
public class SystemResource {
  private final SwarmMembership membership;
  private final HostEngine engine;
  private final SwarmSection swarm;

  @Inject
  public SystemResource(SwarmMembership membership, HostEngine engine, SwarmSection swarm) {
    this.membership = membership;
    this.engine = engine;
    this.swarm = swarm;
  }

  @GET
  @Path("_ping")
  public Response ping(@HeaderParam(Headers.BUILDER) @Nullable String builder) {
    return ping("OK", builder);
  }

  /** As in Docker, Content-Length is 0 and not the length of the GET response. */
  @HEAD
  @Path("_ping")
  public Response pingHead(@HeaderParam(Headers.BUILDER) @Nullable String builder) {
    return ping("", builder);
  }

  /**
   * Builds the ping response.
   *
   * @param builder the engine's builder version, which old clients need; null omits the header
   */
  private Response ping(String body, @Nullable String builder) {
    return Response.ok(body.getBytes(StandardCharsets.US_ASCII))
        .header(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
        .header(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()))
        .header(HttpHeaders.CACHE_CONTROL, "no-cache, no-store, must-revalidate")
        .header("Pragma", "no-cache")
        .header("Builder-Version", builder)
        .header("Swarm", membership.local().pingHeader())
        .build();
  }

  @GET
  @Path("version")
  public Map<String, Object> version(@Context HttpServletRequest request) {
    Map<String, Object> answer = new LinkedHashMap<>();
    Map<String, String> details = details(request);
    List<Object> components = new ArrayList<>();
    components.add(Map.of("Name", "Engine", "Version", EngineVersion.TEXT, "Details", details));
    answer.put("Platform", Map.of("Name", "Waggle"));
    answer.put("Components", components);
    answer.put("Version", EngineVersion.TEXT);
    details.forEach(answer::put);
    answer.remove("Experimental");
    engine.version().ifPresent(host -> components.addAll(componentsOf(host)));
    // Last, as programs find components by position. The top-level Version must stay Docker's.
    components.add(
        Map.of(
            "Name",
            "Waggle",
            "Version",
            WaggleVersion.TEXT,
            "Details",
            Map.of("ApiVersion", ApiVersionFilter.highest(request).text())));
    return answer;
  }

  /** Lists the host's components. Its engine is renamed "Docker", because Waggle is "Engine". */
  private static List<Object> componentsOf(Map<String, ?> host) {
    List<Object> components = new ArrayList<>();
    components.add(
        Map.of(
            "Name",
            "Docker",
            "Version",
            String.valueOf(host.get("Version")),
            "Details",
            Map.of("ApiVersion", String.valueOf(host.get("ApiVersion")))));
    if (host.get("Components") instanceof List<?> all) {
      all.stream()
          .filter(one -> one instanceof Map<?, ?> part && !"Engine".equals(part.get("Name")))
          .forEach(components::add);
    }
    return components;
  }

  private static Map<String, String> details(HttpServletRequest request) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("ApiVersion", ApiVersionFilter.highest(request).text());
    details.put("MinAPIVersion", ApiVersion.LOWEST.text());
    details.put("GitCommit", "");
    details.put("GoVersion", "java" + System.getProperty("java.version", ""));
    details.put("Os", "linux");
    details.put("Arch", System.getProperty("os.arch", ""));
    details.put("KernelVersion", System.getProperty("os.version", ""));
    details.put("BuildTime", "");
    details.put("Experimental", "false");
    return details;
  }

  @GET
  @Path("info")
  public Map<String, Object> info(@Context HttpServletRequest request) {
    Map<String, Object> info = engine.info();
    if (ApiVersionFilter.hasVersion(request)) {
      InfoForm.addLegacyFields(info, ApiVersionFilter.of(request));
    }
    info.put("ServerVersion", EngineVersion.TEXT);
    info.put("ExperimentalBuild", false);
    Map<String, @Nullable Object> section = swarm.describe();
    info.put("Swarm", section);
    List<String> driverWarnings =
        engine.secretDrivers().warnings().stream().map("WARNING: "::concat).toList();
    List<Object> warnings =
        Stream.of(info.get("Warnings"), section.get("Warnings"), driverWarnings)
            .flatMap(value -> value instanceof List<?> all ? all.stream() : Stream.empty())
            .<Object>map(warning -> warning)
            .toList();
    info.put("Warnings", warnings.isEmpty() ? null : warnings);
    return info;
  }
}
