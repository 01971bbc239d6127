package dev.waggle.manager.adapter.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.WriteListener;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GateFilterTest {
  private final GateSecret secret = GateSecret.random();
  private final GateFilter filter = new GateFilter();
  private final Map<String, Object> said = new ConcurrentHashMap<>();
  private final Map<String, Object> attributes = new ConcurrentHashMap<>();
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Returns the request that reaches the application, or empty if the filter rejects it. */
  private Optional<HttpServletRequest> filtered(
      Optional<Object> attribute, Map<String, String> headers)
      throws IOException, ServletException {
    return filtered(attribute, headers, () -> {});
  }

  private Optional<HttpServletRequest> filtered(
      Optional<Object> attribute, Map<String, String> headers, Runnable application)
      throws IOException, ServletException {
    ServletContext context =
        fake(
            ServletContext.class,
            (_, method, args) ->
                method.getName().equals("getAttribute") && args[0].equals(GateFilter.SECRET)
                    ? attribute.orElse(null)
                    : null);
    HttpServletRequest request =
        fake(
            HttpServletRequest.class,
            (_, method, args) ->
                switch (method.getName()) {
                  case "getServletContext" -> context;
                  case "getContextPath" -> "";
                  case "getHeader" -> headers.get((String) args[0]);
                  case "setAttribute" -> attributes.put((String) args[0], args[1]);
                  default -> null;
                });
    HttpServletResponse response =
        fake(
            HttpServletResponse.class,
            (_, method, args) -> {
              if (method.getName().equals("getOutputStream")) {
                return new Collected(body);
              }
              said.put(method.getName(), args[0]);
              return null;
            });
    ServletRequest[] passed = new ServletRequest[1];
    filter.doFilter(
        request,
        response,
        (q, _) -> {
          passed[0] = q;
          application.run();
        });
    return Optional.ofNullable((HttpServletRequest) passed[0]);
  }

  private HttpServletRequest seen(String caller, String... forwardedFor)
      throws IOException, ServletException {
    Map<String, String> headers = new HashMap<>();
    headers.put("X-Waggle-Gate", secret.headerValue());
    headers.put("X-Waggle-Caller", caller);
    for (String origin : forwardedFor) {
      headers.put("X-Waggle-Forwarded-For", origin);
    }
    return filtered(Optional.of(secret), headers).orElseThrow();
  }

  @Test
  void a_person_has_its_role_and_those_below_also_at_the_leader()
      throws IOException, ServletException {
    String anna =
        new Caller.ConsoleUser(
                "anna", ConsoleRole.OPERATOR, new ConsoleSessionId("s".repeat(25)), "hôst 1", false)
            .text();
    List<String> roles =
        List.of("viewer", "operator", "administrator", "manager", "client", "local");

    assertThat(roles).filteredOn(seen(anna)::isUserInRole).containsExactly("viewer", "operator");
    attributes.clear();
    assertThat(roles)
        .filteredOn(seen("node m manager c", anna)::isUserInRole)
        .containsExactly("viewer", "operator");
    assertThat(attributes).containsEntry(GateFilter.ACTOR, "anna @ h_st_1");
    assertThat(roles).filteredOn(seen("local uid=0 pid=1")::isUserInRole).contains("administrator");
    assertThat(roles)
        .filteredOn(seen("node m manager c", "uid 0 @ m")::isUserInRole)
        .contains("administrator");
    assertThat(roles).filteredOn(seen("node w worker c", anna)::isUserInRole).isEmpty();
    assertThat(roles).filteredOn(seen("anonymous 127.0.0.1")::isUserInRole).isEmpty();
  }

  private Object actorNamed(String person, String caller, String... forwardedFor)
      throws IOException, ServletException {
    Map<String, String> headers = new HashMap<>();
    headers.put("X-Waggle-Gate", secret.headerValue());
    headers.put("X-Waggle-Caller", caller);
    headers.put("X-Waggle-Person", person);
    for (String origin : forwardedFor) {
      headers.put("X-Waggle-Forwarded-For", origin);
    }
    attributes.clear();
    assertThat(filtered(Optional.of(secret), headers)).isPresent();
    return attributes.get(GateFilter.ACTOR);
  }

  @Test
  void the_person_at_a_client_is_added_to_the_caller_and_never_replaces_it()
      throws IOException, ServletException {
    String key = "key ci " + "a".repeat(64) + " shop";

    assertThat(actorNamed("anna", "local uid=0 pid=1")).isEqualTo("uid 0 (for anna)");
    assertThat(actorNamed("anna", "node m manager c", "uid 0 @ m"))
        .isEqualTo("uid 0 (for anna) @ m");
    assertThat(actorNamed("bob/run-7", "node m manager c", key))
        .isEqualTo("client ci (for bob/run-7)");
    for (String ignored : List.of("", "ci", "root", "a @ b", "a)", "a\u001b", "a".repeat(65))) {
      assertThat(actorNamed(ignored, key)).isEqualTo("client ci");
    }
    assertThat(actorNamed("bob", consoleUser(1, "viewer"))).isEqualTo("anna @ host1");
    assertThat(actorNamed("bob", "node w worker c")).isEqualTo("node w");
    assertThat(actorNamed("bob", "anonymous 10.0.0.1")).isNull();
  }

  private static String consoleUser(int session, String role) {
    return "person anna %s %025d host1 stored".formatted(role, session);
  }

  /** Requests that block inside the application, each on its own thread as in the server. */
  private final class SlowRequests implements AutoCloseable {
    final AtomicInteger running = new AtomicInteger();
    final AtomicInteger refused = new AtomicInteger();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    void send(int count, String caller) {
      Map<String, String> headers =
          Map.of("X-Waggle-Gate", secret.headerValue(), "X-Waggle-Caller", caller);
      for (int i = 0; i < count; i++) {
        threads.submit(() ->
            filtered(Optional.of(secret), headers, this::stay).isPresent()
                ? 0
                : refused.incrementAndGet());
      }
    }

    private void stay() {
      running.incrementAndGet();
      release.join();
    }

    void awaitCounts(int runs, int refusals) {
      await()
          .untilAsserted(() ->
              assertThat(List.of(running.get(), refused.get())).containsExactly(runs, refusals));
    }

    @Override
    public void close() {
      release.complete(true);
      threads.shutdown();
    }
  }

  @Test
  void a_session_holds_a_few_of_the_servers_threads_and_viewers_never_all() {
    SlowRequests requests = new SlowRequests();
    try (requests) {
      requests.send(30, consoleUser(1, "viewer"));
      requests.awaitCounts(3, 22);
      assertThat(said).containsEntry("setStatus", 503);
      requests.send(8, consoleUser(2, "operator"));
      requests.awaitCounts(6, 22);
      requests.send(8, consoleUser(3, "viewer"));
      requests.awaitCounts(9, 26);
      requests.send(1, consoleUser(4, "viewer"));
      requests.awaitCounts(9, 27);

      requests.send(1, consoleUser(5, "administrator"));
      requests.send(10, "local uid=0 pid=1");
      requests.awaitCounts(20, 27);
    }
    requests.awaitCounts(31, 27);
  }

  @Test
  void all_sessions_together_leave_half_of_the_threads_to_the_socket_and_the_nodes() {
    try (SlowRequests requests = new SlowRequests()) {
      for (int session = 1; session <= 4; session++) {
        // The refusal shows that the other eight have arrived.
        requests.send(9, consoleUser(session, "administrator"));
        requests.awaitCounts(3 * session, session);
      }
      requests.send(1, consoleUser(5, "administrator"));
      requests.send(1, "local uid=0 pid=1");
      requests.awaitCounts(13, 5);
    }
  }

  @Test
  void whoever_lacks_the_secret_finds_nothing_here() throws IOException, ServletException {
    String right = secret.headerValue();
    for (Map<String, String> headers :
        java.util.List.<Map<String, String>>of(
            Map.of(),
            Map.of("X-Waggle-Gate", ""),
            Map.of("X-Waggle-Gate", right.substring(1)),
            Map.of("X-Waggle-Gate", right + "0"),
            Map.of("X-Waggle-Gate", GateSecret.random().headerValue()),
            Map.of("X-Waggle-Caller", "local uid=0 pid=1"))) {
      body.reset();
      assertThat(filtered(Optional.of(secret), headers)).isEmpty();
      assertThat(said)
          .containsEntry("setStatus", 404)
          .containsEntry("setContentType", "application/json")
          .containsEntry("setContentLength", body.size());
      assertThat(body).hasToString("{\"message\":\"page not found\"}\n");
    }
  }

  @Test
  void without_a_secret_of_its_own_it_lets_nobody_in() throws IOException, ServletException {
    assertThat(filtered(Optional.empty(), Map.of("X-Waggle-Gate", ""))).isEmpty();
    assertThat(filtered(Optional.of("null"), Map.of("X-Waggle-Gate", "null"))).isEmpty();
  }

  @Test
  void the_caller_is_the_principal_and_has_its_role() throws IOException, ServletException {
    HttpServletRequest local = seen("local uid=0 pid=12");
    assertThat(local.getUserPrincipal().getName()).isEqualTo("local uid=0 pid=12");
    assertThat(local.isUserInRole("local")).isTrue();
    assertThat(local.isUserInRole("manager")).isFalse();

    HttpServletRequest worker = seen("node n1 worker c1");
    assertThat(worker.getRemoteUser()).isEqualTo("node n1 worker c1");
    assertThat(worker.isUserInRole("worker")).isTrue();
    assertThat(worker.isUserInRole("manager")).isFalse();
    assertThat(worker.isUserInRole("local")).isFalse();

    HttpServletRequest unauthenticated = seen("anonymous 10.0.0.1");
    assertThat(unauthenticated.getUserPrincipal().getName()).isEqualTo("anonymous 10.0.0.1");
    assertThat(unauthenticated.isUserInRole("anonymous")).isFalse();
  }

  @Test
  void a_node_whose_request_a_manager_hands_on_is_the_principal()
      throws IOException, ServletException {
    HttpServletRequest relayed = seen("node m1 manager c1", "node w1 worker c1");
    assertThat(relayed.getUserPrincipal().getName()).isEqualTo("node w1 worker c1");
    assertThat(relayed.isUserInRole("manager")).isFalse();

    HttpServletRequest joining = seen("node m1 manager c1", "anonymous 10.0.0.1");
    assertThat(joining.isUserInRole("manager")).isFalse();

    HttpServletRequest forwarded = seen("node m1 manager c1", "uid 0 @ m1");
    assertThat(forwarded.getUserPrincipal().getName()).isEqualTo("node m1 manager c1");

    HttpServletRequest worker = seen("node w1 worker c1", "node m1 manager c1");
    assertThat(worker.getUserPrincipal().getName()).isEqualTo("node w1 worker c1");

    HttpServletRequest local = seen("node m1 manager c1", "local uid=0 pid=1");
    assertThat(local.isUserInRole("local")).isFalse();
  }

  private Optional<Object> actor(String caller, String... forwardedFor)
      throws IOException, ServletException {
    attributes.clear();
    seen(caller, forwardedFor);
    return Optional.ofNullable(attributes.get(GateFilter.ACTOR));
  }

  @Test
  void for_whom_a_request_is_can_be_written_down() throws IOException, ServletException {
    assertThat(actor("local uid=1000 pid=12")).contains("uid 1000");
    assertThat(actor("node m1 manager c1", "uid 0 @ m1")).contains("uid 0 @ m1");
    assertThat(actor("node m1 manager c1")).contains("node m1");
    assertThat(actor("node m1 manager c1", "node w1 worker c1")).contains("node w1");
    assertThat(actor("node w1 worker c1", "uid 0 @ m1")).contains("node w1");
    assertThat(actor("node m1 manager c1", "uid 0 @ m1 <b>")).isEmpty();
    assertThat(actor("node m1 manager c1", "anonymous 10.0.0.1")).isEmpty();
    assertThat(actor("anonymous 10.0.0.1")).isEmpty();
  }

  @Test
  void the_secret_is_not_handed_on() throws IOException, ServletException {
    HttpServletRequest request = seen("local uid=0 pid=12");
    assertThat(request.getHeader("X-Waggle-Gate")).isNull();
    assertThat(request.getHeader("x-waggle-gate")).isNull();
    assertThat(request.getHeaders("X-Waggle-Gate").hasMoreElements()).isFalse();
    assertThat(request.getHeader("X-Waggle-Caller")).isEqualTo("local uid=0 pid=12");
    assertThat(secret.toString()).doesNotContain(secret.headerValue());
  }

  @Test
  void it_stands_before_every_path_and_does_not_break_asynchronous_servlets() {
    WebFilter registered = GateFilter.class.getAnnotation(WebFilter.class);
    assertThat(registered.urlPatterns()).containsExactly("/*");
    assertThat(registered.asyncSupported()).isTrue();
  }

  private static final class Collected extends ServletOutputStream {
    private final ByteArrayOutputStream to;

    Collected(ByteArrayOutputStream to) {
      this.to = to;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setWriteListener(WriteListener listener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void write(int b) {
      to.write(b);
    }
  }
}
