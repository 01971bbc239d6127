package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.manager.adapter.gate.access.SessionThreads;
import dev.waggle.model.meta.Actor;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.protocol.Headers;
import io.netty.util.concurrent.FastThreadLocal;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses every request that did not come through the gate, with a 404: the server's own port on
 * loopback would otherwise be open to each user of the host.
 *
 * <p>The secret is the servlet context's attribute {@link #SECRET}; until it is set, all requests
 * are refused. The application sees the caller as the request's principal: its name is {@code local
 * uid=0 pid=123}, {@code node ID manager|worker CLUSTER}, {@code client NAME KEY}, {@code key NAME
 * KEY STACK}, {@code person NAME ROLE …} or {@code anonymous ADDRESS}, its roles are {@code local},
 * {@code manager}, {@code worker}, {@code client}, and the console's roles ({@link Caller#has}). If
 * a manager forwards a node's request, the principal is that node.
 *
 * <p>A console request waits here while its session is at its limit ({@link SessionThreads}).
 */
@WebFilter(urlPatterns = "/*", asyncSupported = true)
public final class GateFilter implements Filter {
  /** The attribute of the servlet context that holds the {@link GateSecret}. */
  public static final String SECRET = "dev.waggle.gate.secret";

  /**
   * The request attribute that names the caller: {@code uid 0} on this node, {@code uid 0 @ NODE}
   * on another, {@code client NAME}, {@code anna @ HOST} or {@code node NODE}. It includes the
   * person that a client names ({@link Actor}). Not set for an anonymous caller.
   */
  public static final String ACTOR = "dev.waggle.gate.actor";

  private static final String BUSY =
      "too many requests from the console are in progress on this manager: try again in a moment";

  private final SessionThreads threads = new SessionThreads();

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    HttpServletRequest http = (HttpServletRequest) request;
    if (!cameThroughTheGate(http)) {
      refuse((HttpServletResponse) response, 404, "page not found");
      return;
    }
    boolean sharedServer = !http.getContextPath().isEmpty();
    if (sharedServer) {
      ((HttpServletResponse) response).setHeader(Headers.SERVED, "1");
    }
    actor(http)
        .map(actor -> Actor.withPerson(actor, http.getHeader(Headers.PERSON)))
        .ifPresent(actor -> http.setAttribute(ACTOR, actor));
    Optional<Caller> caller = caller(http);
    Optional<Runnable> release =
        caller.orElse(null) instanceof Caller.ConsoleUser person
            ? threads.acquire(person)
            : Optional.of(() -> {});
    if (release.isEmpty()) {
      refuse((HttpServletResponse) response, 503, BUSY);
      return;
    }
    try {
      chain.doFilter(new CallerRequest(http, caller), response);
    } finally {
      release.get().run();
      if (sharedServer) {
        // Netty's thread-locals would leak, because the server's thread outlives this app.
        FastThreadLocal.removeAll();
      }
    }
  }

  private static boolean cameThroughTheGate(HttpServletRequest request) {
    String header = request.getHeader(Headers.GATE);
    return request.getServletContext().getAttribute(SECRET) instanceof GateSecret secret
        && header != null
        && secret.matches(header)
        && (request.getContextPath().isEmpty()
            || isThisMachine(request.getRemoteAddr(), request.getLocalAddr()));
  }

  /** The secret is not enough on a server shared with other apps: its access log may leak it. */
  static boolean isThisMachine(String peer, String local) {
    return peer.startsWith("127.") || peer.equals(local);
  }

  private static void refuse(HttpServletResponse response, int status, String message)
      throws IOException {
    byte[] body = ("{\"message\":\"" + message + "\"}\n").getBytes(StandardCharsets.UTF_8);
    response.setStatus(status);
    response.setContentType("application/json");
    response.setContentLength(body.length);
    response.getOutputStream().write(body);
  }

  private static Optional<Caller> caller(HttpServletRequest request) {
    return parseCaller(request.getHeader(Headers.CALLER))
        .map(direct -> direct.onBehalfOf(request.getHeader(Headers.FORWARDED_FOR)));
  }

  private static Optional<String> actor(HttpServletRequest request) {
    Optional<Caller> direct = parseCaller(request.getHeader(Headers.CALLER));
    String origin = request.getHeader(Headers.FORWARDED_FOR);
    if (origin == null || direct.filter(Caller::isManager).isEmpty()) {
      return direct.flatMap(Caller::actor);
    }
    return Caller.namesSocketOfManager(origin)
        ? Optional.of(origin)
        : parseCaller(origin).flatMap(Caller::actor);
  }

  private static Optional<Caller> parseCaller(@Nullable String header) {
    return header == null ? Optional.empty() : Caller.parse(header);
  }

  /** The request as the application sees it: with a principal, without the secret. */
  private static final class CallerRequest extends HttpServletRequestWrapper {
    private final Optional<Caller> caller;

    CallerRequest(HttpServletRequest request, Optional<Caller> caller) {
      super(request);
      this.caller = caller;
    }

    @Override
    public @Nullable String getHeader(String name) {
      return name.equalsIgnoreCase(Headers.GATE) ? null : super.getHeader(name);
    }

    @Override
    public Enumeration<String> getHeaders(String name) {
      return name.equalsIgnoreCase(Headers.GATE)
          ? Collections.emptyEnumeration()
          : super.getHeaders(name);
    }

    @Override
    public @Nullable Principal getUserPrincipal() {
      return caller.<Principal>map(c -> c::text).orElse(null);
    }

    @Override
    public @Nullable String getRemoteUser() {
      return caller.map(Caller::text).orElse(null);
    }

    @Override
    public boolean isUserInRole(String role) {
      return caller.filter(it -> hasRole(it, role)).isPresent();
    }

    private static boolean hasRole(Caller caller, String role) {
      Optional<ConsoleRole> consoleRole = ConsoleRole.fromApi(role);
      if (consoleRole.isPresent()) {
        return caller.has(consoleRole.get());
      }
      return caller instanceof Caller.Node node
          ? node.role().apiName.equals(role)
          : caller.isOperator() && role.equals(caller instanceof Caller.Local ? "local" : "client");
    }
  }
}
