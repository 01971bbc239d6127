package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.write.WriteInput;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.spec.Payload;
import dev.waggle.protocol.Headers;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes the version off the path, so that one resource serves {@code /v1.NN/x} and {@code /x}, and
 * refuses versions that are not served. Resources read the version from a servlet request
 * attribute, because only Jersey can inject the filter's {@code ContainerRequestContext}.
 */
@PreMatching
public final class ApiVersionFilter implements ContainerRequestFilter {
  private static final String PROPERTY = ApiVersion.class.getName();
  private static final String HAS_VERSION = PROPERTY + ".named";

  @Override
  public void filter(ContainerRequestContext request) {
    if (request.getUriInfo().getPath(false).endsWith("/")) {
      request.abortWith(RejectionMapper.error(404, "page not found"));
      return;
    }
    if (request.getMethod().equals(HttpMethod.HEAD) && !path(request).endsWith("/_ping")) {
      request.abortWith(RejectionMapper.error(404, "page not found"));
      return;
    }
    ApiVersion highest = highest(request);
    Optional<ApiVersion.Versioned> split = ApiVersion.split(path(request));
    ApiVersion requested = split.map(ApiVersion.Versioned::version).orElse(highest);
    request.setProperty(PROPERTY, requested);
    request.setProperty(HAS_VERSION, split.isPresent());
    Optional<String> refusal = requested.refusal(highest);
    if (refusal.isPresent()) {
      request.abortWith(refused(requested, refusal.get()));
      return;
    }
    if (request.getMethod().equals(HttpMethod.OPTIONS)) {
      request.abortWith(EmptyAnswer.ok());
      return;
    }
    split.ifPresent(versioned -> {
      URI base = request.getUriInfo().getBaseUri();
      URI target =
          request
              .getUriInfo()
              .getRequestUriBuilder()
              .replacePath(resolve(base, versioned.path()))
              .build();
      request.setRequestUri(base, target);
    });
  }

  private static String path(ContainerRequestContext request) {
    return absolute(request.getUriInfo().getPath(false));
  }

  /** RESTEasy begins the path with a slash, and Jersey does not. */
  static String absolute(String path) {
    return path.startsWith("/") ? path : "/" + path;
  }

  /** Appends the path to the application's base, which may end with a slash. */
  static String resolve(URI base, String path) {
    String root = base.getRawPath();
    return (root.endsWith("/") ? root.substring(0, root.length() - 1) : root) + path;
  }

  /** Returns the API version that the client requested, or by default the highest. */
  public static ApiVersion of(HttpServletRequest request) {
    return request.getAttribute(PROPERTY) instanceof ApiVersion version
        ? version
        : ApiVersion.HIGHEST;
  }

  /** Whether the path has an API version. Scripts that omit it expect the old formats. */
  static boolean hasVersion(HttpServletRequest request) {
    return Boolean.TRUE.equals(request.getAttribute(HAS_VERSION));
  }

  /** Bundles a request's body with its API version and registry credentials. */
  static WriteInput toWrite(
      HttpServletRequest request, byte[] body, Optional<String> registryAuth) {
    return new WriteInput(
        Payload.owning(body), of(request), hasVersion(request), registryAuth, false);
  }

  /** Returns the highest API version of the client's node, which may run another release. */
  static ApiVersion highest(ContainerRequestContext request) {
    return highest(request.getHeaderString(Headers.API_VERSION));
  }

  static ApiVersion highest(HttpServletRequest request) {
    return highest(request.getHeader(Headers.API_VERSION));
  }

  private static ApiVersion highest(@Nullable String header) {
    return header == null || header.isEmpty() ? ApiVersion.HIGHEST : new ApiVersion(header);
  }

  private static Response refused(ApiVersion requested, String message) {
    if (requested.compareTo(ApiVersion.LOWEST) >= 0) {
      return RejectionMapper.error(400, message);
    }
    return Response.status(400)
        .header(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
        .header("X-Content-Type-Options", "nosniff")
        .entity((message + "\n").getBytes(java.nio.charset.StandardCharsets.UTF_8))
        .build();
  }
}
