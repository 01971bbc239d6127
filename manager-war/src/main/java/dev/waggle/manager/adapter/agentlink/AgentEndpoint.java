package dev.waggle.manager.adapter.agentlink;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.agents.dispatch.AgentDispatch;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.SessionId;
import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Opens agent sessions and receives task statuses. The gate itself serves heartbeats and the
 * assignment stream. Requests wait without a thread; a small pool writes the responses.
 */
@WebServlet(urlPatterns = Paths.AGENT + "/*", asyncSupported = true)
public final class AgentEndpoint extends HttpServlet {
  private static final long serialVersionUID = 1L;
  private static final int MISDIRECTED = 421;
  private static final int MAX_BODY = 8 << 20;
  private static final String SESSION = Paths.SESSION.substring(Paths.AGENT.length() + 1);
  private static final String NODE_PREFIX = "node ";
  static final String NOT_A_NODE =
      "only nodes of the swarm may call this endpoint: present a node certificate";

  private final transient AgentDispatch dispatch;
  private final transient Writers writers;

  @Inject
  public AgentEndpoint(AgentDispatch dispatch) {
    this.dispatch = dispatch;
    this.writers = new Writers(System::nanoTime);
  }

  @Override
  public void destroy() {
    writers.shutdown();
  }

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<NodeId> node = caller(request);
    String[] path = path(request);
    Optional<SessionId> session = session(path);
    if (node.isEmpty()) {
      Answers.fail(response, 403, NOT_A_NODE);
    } else if (path.length == 1 && path[0].equals(SESSION)) {
      open(node.get(), request, response);
    } else if (session.isPresent()) {
      postToSession(node.get(), session.get(), path[2], request, response);
    } else {
      Answers.fail(response, 404, "page not found");
    }
  }

  private void open(NodeId node, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<AgentMessage.Hello> hello = body(request, response, AgentMessage.Hello.class);
    if (hello.isEmpty()) {
      return;
    }
    if (!hello.get().nodeId().equals(node)) {
      Answers.fail(response, 403, "the certificate belongs to node " + node);
      return;
    }
    String address = Optional.ofNullable(request.getHeader(Headers.PEER)).orElse("");
    AsyncAnswer answer = AsyncAnswer.start(request);
    dispatch.open(hello.get(), address, respondAsync(answer, this::respondToHello));
  }

  private void respondToHello(HttpServletResponse response, Verdict<ManagerMessage> verdict)
      throws IOException {
    switch (verdict) {
      case Verdict.Accepted<ManagerMessage> accepted ->
          Answers.message(response, 200, accepted.result());
      case Verdict.Refused<ManagerMessage> refused -> refuse(response, refused.rejection());
    }
  }

  private void postToSession(
      NodeId node,
      SessionId session,
      String action,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    if (action.equals(Paths.STATUSES)) {
      Optional<AgentMessage.Statuses> statuses =
          body(request, response, AgentMessage.Statuses.class);
      if (statuses.isPresent()) {
        AsyncAnswer answer = AsyncAnswer.start(request);
        dispatch.statuses(
            node, session, statuses.get(), respondAsync(answer, this::respondToStatuses));
      }
    } else {
      Answers.fail(response, 404, "page not found");
    }
  }

  private void respondToStatuses(HttpServletResponse response, Verdict<Integer> verdict)
      throws IOException {
    if (verdict instanceof Verdict.Refused<Integer> refused) {
      boolean sessionEnded =
          refused.rejection() instanceof Rejection.ByStore store
              && store.code() == Rejection.StoreCode.INVALID_ARGUMENT;
      if (sessionEnded) {
        Answers.noSession(response);
      } else {
        refuse(response, refused.rejection());
      }
    } else {
      Answers.noContent(response);
    }
  }

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (caller(request).isEmpty()) {
      Answers.fail(response, 403, NOT_A_NODE);
    } else {
      Answers.fail(response, 404, "page not found");
    }
  }

  /** Writes the answer to a request that waited. */
  @FunctionalInterface
  private interface ResponseWriter<T> {
    void write(HttpServletResponse response, T result) throws IOException;
  }

  /** Returns a callback that writes the response on the writers' thread pool. */
  private <T> Consumer<T> respondAsync(AsyncAnswer answer, ResponseWriter<T> writer) {
    return result -> submitWrite(() -> answer.send(response -> writer.write(response, result)));
  }

  private void submitWrite(Runnable task) {
    try {
      writers.execute(task);
    } catch (RejectedExecutionException _) {
      // The application is shutting down, which closes its connections.
    }
  }

  /** Points the agent to the leader if another manager leads; else sends the rejection. */
  private void refuse(HttpServletResponse response, Rejection rejection) throws IOException {
    Optional<ManagerAddress> leader = dispatch.remoteLeader();
    if (leader.isPresent()) {
      Answers.message(response, MISDIRECTED, new ManagerMessage.NotLeader(leader.get()));
    } else {
      Answers.refuse(response, rejection);
    }
  }

  private static <M extends AgentMessage> Optional<M> body(
      HttpServletRequest request, HttpServletResponse response, Class<M> type) throws IOException {
    byte[] body = request.getInputStream().readNBytes(MAX_BODY + 1);
    if (body.length > MAX_BODY) {
      Answers.fail(response, 413, "the message is larger than 8 MiB");
      return Optional.empty();
    }
    try {
      AgentMessage message = EngineJson.log().fromJson(body, AgentMessage.class);
      if (type.isInstance(message)) {
        return Optional.of(type.cast(message));
      }
      Answers.fail(response, 400, "not a " + type.getSimpleName());
    } catch (MalformedJsonException | IllegalArgumentException e) {
      Answers.fail(response, 400, String.valueOf(e.getMessage()));
    }
    return Optional.empty();
  }

  static Optional<NodeId> caller(HttpServletRequest request) {
    String name = request.getUserPrincipal() == null ? "" : request.getUserPrincipal().getName();
    return name.startsWith(NODE_PREFIX)
        ? Optional.of(new NodeId(name.split(" ")[1]))
        : Optional.empty();
  }

  private static String[] path(HttpServletRequest request) {
    String info = request.getPathInfo() == null ? "" : request.getPathInfo();
    return (info.startsWith("/") ? info.substring(1) : info).split("/");
  }

  /** Returns the session id in the path {@code session/ID/…}; empty if it is malformed. */
  private static Optional<SessionId> session(String[] path) {
    return path.length == 3 && path[0].equals(SESSION) && Ids.isWellFormed(path[1])
        ? Optional.of(new SessionId(path[1]))
        : Optional.empty();
  }
}
