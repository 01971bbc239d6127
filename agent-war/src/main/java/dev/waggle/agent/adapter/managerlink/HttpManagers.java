package dev.waggle.agent.adapter.managerlink;

import dev.waggle.agent.adapter.managerlink.ManagerFailure.LaterEpoch;
import dev.waggle.agent.adapter.managerlink.ManagerFailure.NoSession;
import dev.waggle.agent.adapter.managerlink.ManagerFailure.NotLeader;
import dev.waggle.agent.adapter.managerlink.ManagerFailure.Refused;
import dev.waggle.agent.adapter.managerlink.ManagerFailure.Removed;
import dev.waggle.agent.adapter.managerlink.ManagerFailure.Unreachable;
import dev.waggle.agent.core.session.LeaderRoute;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.HeartbeatCodec;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.HttpCalls;
import dev.waggle.node.Packing;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.SecretValue;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The managers over HTTP: requests one way, server-sent events the other. */
public final class HttpManagers implements ManagerClient {
  /** The longest that a manager may wait for a leader, or to confirm that it still leads. */
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

  private static final String JSON = "application/json";
  private static final int OK = 200;
  private static final int NO_CONTENT = 204;
  private static final int NOT_FOUND = 404;
  private static final int MISDIRECTED = 421;
  private static final int FIRST_CLIENT_ERROR = 400;
  private static final int FIRST_SERVER_ERROR = 500;
  private static final int TOO_MANY = 429;

  private final Optional<SSLContext> tls;
  private final IdleConnections.Handshake handshake;
  private @Nullable HeartbeatStream stream; // guarded by this
  private volatile HttpCalls client;
  private volatile Duration leeway = Duration.ZERO;

  HttpManagers(Optional<SSLContext> tls, IdleConnections.Handshake handshake) {
    this.handshake = handshake;
    this.tls = tls;
    this.client = new HttpCalls(tls, SessionStepper.connectTimeout(leeway), HttpCalls.MAX_BYTES);
  }

  /** Creates a client that uses mutual TLS with the node's current certificate. */
  public static HttpManagers withTls(NodeTls tls) {
    return new HttpManagers(Optional.of(tls.context()), tls::secure);
  }

  @Override
  public ManagerMessage.SessionStarted open(LeaderRoute route, AgentMessage.Hello hello) {
    ManagerMessage message =
        decode(send(post(route, Paths.SESSION, hello), OPEN_TIMEOUT.plus(leeway)));
    if (message instanceof ManagerMessage.SessionStarted started) {
      if (started.format() > AgentMessage.FORMAT) {
        throw new Refused(
            "the managers use a newer protocol version ("
                + started.format()
                + ") than this node: upgrade this node");
      }
      return started;
    }
    if (message instanceof ManagerMessage.NodeRemoved removed) {
      throw new Removed(removed.fence());
    }
    if (message instanceof ManagerMessage.LaterLife later) {
      throw new LaterEpoch(later.epoch());
    }
    throw new Unreachable("an unexpected answer: " + message, null);
  }

  @Override
  public synchronized void extendTimeouts(Duration newLeeway) {
    Duration connect = SessionStepper.connectTimeout(newLeeway);
    if (!connect.equals(SessionStepper.connectTimeout(leeway))) {
      client = new HttpCalls(tls, connect, HttpCalls.MAX_BYTES);
    }
    leeway = newLeeway;
  }

  @Override
  public void heartbeat(Session session, AgentMessage.Heartbeat heartbeat) {
    try {
      // A relaying manager forwards only requests, not streams.
      if (session.heartbeatStream()
          && !session.route().relay()
          && streamOf(session).send(heartbeat, leeway)) {
        return;
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    send(
        post(session.route(), path(session, Paths.HEARTBEAT), HeartbeatCodec.json(heartbeat)),
        SessionStepper.HEARTBEAT_TIMEOUT.plus(leeway));
  }

  private synchronized HeartbeatStream streamOf(Session session) {
    if (stream == null || !stream.isOf(session)) {
      Optional.ofNullable(stream).ifPresent(HeartbeatStream::close);
      stream = new HeartbeatStream(session, handshake);
    }
    return stream;
  }

  @Override
  public synchronized void release(Session session) {
    if (stream != null && stream.isOf(session)) {
      stream.close();
    }
  }

  @Override
  public void report(Session session, AgentMessage.Statuses statuses) {
    send(
        post(session.route(), path(session, Paths.STATUSES), statuses),
        REPORT_TIMEOUT.plus(leeway));
  }

  @Override
  public SecretValue secretValue(LeaderRoute route, SecretValue.Wanted wanted) {
    byte[] answer =
        send(
            post(route, Paths.SECRET_VALUE, EngineJson.log().toJsonBytes(wanted)),
            SecretValue.TOTAL_TIMEOUT.plus(leeway));
    try {
      return EngineJson.log().fromJson(answer, SecretValue.class);
    } catch (MalformedJsonException _) {
      throw new Unreachable("an answer that cannot be read", null); // the cause may quote the value
    }
  }

  @Override
  public void assignments(Session session, Consumer<ManagerMessage> sink) {
    HttpRequest request =
        request(session.route(), path(session, Paths.ASSIGNMENTS + Packing.QUERY))
            .header("Accept", "text/event-stream")
            .GET()
            .build();
    BodyQueue body = new BodyQueue(() -> SessionStepper.READ_TIMEOUT.plus(leeway));
    Runnable cancel =
        client.stream(request, info -> body.bodyFor(info.statusCode(), OK), body::onFailure);
    try {
      requireStatus(body.status(), new byte[0]);
      EventData data = new EventData(body);
      while (data.next()) {
        sink.accept(decode(data));
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    } finally {
      body.cancel();
      cancel.run();
      release(session); // a certificate renewal replaces this client, so no caller would do it
    }
  }

  static String path(Session session, String resource) {
    return Paths.SESSION + "/" + session.id() + "/" + resource;
  }

  private HttpRequest.Builder post(LeaderRoute route, String path, AgentMessage message) {
    return post(route, path, EngineJson.log().toJsonBytes(message, AgentMessage.class));
  }

  private HttpRequest.Builder post(LeaderRoute route, String path, byte[] body) {
    return request(route, path).header("Content-Type", JSON).POST(BodyPublishers.ofByteArray(body));
  }

  private HttpRequest.Builder request(LeaderRoute route, String path) {
    String scheme = tls.isPresent() ? "https" : "http";
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(scheme + "://" + route.manager().addr() + path));
      return route.relay() ? request.header(Headers.RELAY, "leader") : request;
    } catch (IllegalArgumentException e) {
      throw new Unreachable("not an address: " + route.manager().addr(), e);
    }
  }

  private byte[] send(HttpRequest.Builder builder, Duration limit) {
    HttpRequest request = builder.build();
    try {
      HttpAnswer answer = client.send(request, limit);
      requireStatus(answer.status(), answer.body());
      return answer.body();
    } catch (IOException e) {
      throw new Unreachable(request.uri().getAuthority() + " cannot be reached: " + reason(e), e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static void requireStatus(int status, byte[] body) {
    if (status == OK || status == NO_CONTENT) {
      return;
    }
    if (status == MISDIRECTED
        && body.length > 0
        && decode(body) instanceof ManagerMessage.NotLeader redirect) {
      throw new NotLeader(redirect.leader());
    }
    String text = new String(body, StandardCharsets.UTF_8).strip();
    if (status == NOT_FOUND || status == MISDIRECTED) {
      throw new NoSession("the session is not valid any more (" + status + ")");
    }
    boolean refused =
        status >= FIRST_CLIENT_ERROR && status < FIRST_SERVER_ERROR && status != TOO_MANY;
    throw refused
        ? new Refused("refused (" + status + "): " + text)
        : new Unreachable("answered " + status + ": " + text, null);
  }

  private static ManagerMessage decode(byte[] json) {
    try {
      return EngineJson.log().fromJson(json, ManagerMessage.class);
    } catch (MalformedJsonException | IllegalArgumentException e) {
      throw unreadable(e);
    }
  }

  private static ManagerMessage decode(EventData event) {
    try {
      return Packing.unpack(EngineJson.log().fromJson(event, ManagerMessage.class));
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      throw unreadable(e);
    }
  }

  private static Unreachable unreadable(Exception e) {
    return new Unreachable("an answer that cannot be read: " + e.getMessage(), e);
  }

  private static Unreachable interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new Unreachable("interrupted", e);
  }

  private static String reason(IOException e) {
    return Optional.ofNullable(e.getMessage()).orElse(e.getClass().getSimpleName());
  }
}
