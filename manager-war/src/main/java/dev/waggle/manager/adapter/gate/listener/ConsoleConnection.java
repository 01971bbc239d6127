package dev.waggle.manager.adapter.gate.listener;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.ClientGuard;
import dev.waggle.manager.adapter.gate.access.ConsoleUserGuard;
import dev.waggle.manager.adapter.gate.access.SharedPool;
import dev.waggle.manager.adapter.gate.proxy.FrontendHandler;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import dev.waggle.protocol.Headers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection to the console. It counts as unauthenticated until a request presents a session,
 * and is closed when that session ends. Its responses get security headers that keep a browser from
 * executing them. Confined to its event loop.
 */
final class ConsoleConnection extends ChannelOutboundHandlerAdapter {
  private static final long POLL_MILLIS = 250;

  /** How many polls a write request may outlast its session: it may be the sign-out itself. */
  private static final int WRITE_GRACE_POLLS = 40;

  private static final int MAX_LOGGED = 100;
  private static final String POLICY = "Content-Security-Policy";
  private static final Caller TOO_MANY =
      new Caller.Denied(503, "too many connections to the console: close some of its tabs");

  private final Channel channel;
  private final String peer;
  private final GateContext gate;
  private final UnauthenticatedLimit unauthenticated;
  private final SharedPool permits;

  /** The user who last authenticated on this connection. */
  private Caller.@Nullable ConsoleUser consoleUser;

  /** Whether the last request was a GET by that user, whose response may be a stream. */
  private boolean reading;

  private boolean viewOnly;
  private int pollsWithoutSession;
  private String lastRequest = "";

  ConsoleConnection(
      Channel channel,
      String peer,
      GateContext gate,
      UnauthenticatedLimit unauthenticated,
      SharedPool permits) {
    this.channel = channel;
    this.peer = peer;
    this.gate = gate;
    this.unauthenticated = unauthenticated;
    this.permits = permits;
  }

  /** Starts serving HTTP. The connection is closed unless it authenticates in time. */
  void serve() {
    long timeoutMillis = gate.limits().unauthenticatedTimeout().toMillis();
    cancelOnClose(
        channel
            .eventLoop()
            .schedule(this::closeIfUnauthenticated, timeoutMillis, TimeUnit.MILLISECONDS));
    FrontendHandler.install(channel, gate, peer, this::authenticate, this);
  }

  private void cancelOnClose(Future<?> timer) {
    channel.closeFuture().addListener(_ -> timer.cancel(false));
  }

  private void closeIfUnauthenticated() {
    if (consoleUser == null) {
      channel.close();
    }
  }

  private Caller authenticate(HttpRequest request) {
    boolean starting = gate.backends().leaderChanges().isStartingWithin(gate.limits().startWait());
    viewOnly = ConsoleUserGuard.isViewOnly(request, gate.trust());
    Caller caller = ConsoleUserGuard.identifyCaller(request, peer, gate.trust(), starting);
    lastRequest = request.method().name() + " " + request.uri();
    lastRequest = lastRequest.substring(0, Math.min(lastRequest.length(), MAX_LOGGED));
    reading = false;
    if (caller instanceof Caller.ConsoleUser user) {
      if (consoleUser == null && !admit(user)) {
        return TOO_MANY;
      }
      consoleUser = user;
      reading = request.method().equals(HttpMethod.GET);
      pollsWithoutSession = 0;
    }
    return caller;
  }

  private boolean admit(Caller.ConsoleUser user) {
    if (!permits.enter(user)) {
      return false;
    }
    channel.closeFuture().addListener(_ -> permits.leave(user));
    unauthenticated.leave(channel);
    // Poll, because no event signals that a session has expired.
    cancelOnClose(
        channel
            .eventLoop()
            .scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS));
    return true;
  }

  private void poll() {
    if (hasLostSession() && (reading || ++pollsWithoutSession > WRITE_GRACE_POLLS)) {
      reset();
    }
  }

  private boolean hasLostSession() {
    return consoleUser != null && !gate.trust().consoleUsers().isValid(consoleUser);
  }

  private void reset() {
    if (channel.isOpen()) {
      ClientGuard.reset(channel);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object part, ChannelPromise promise) {
    if (reading && hasLostSession()) {
      ReferenceCountUtil.release(part);
      promise.tryFailure(new ClosedChannelException());
      // Close later: the writer does not expect the connection to close during its call.
      channel.eventLoop().execute(this::reset);
      return;
    }
    if (part instanceof HttpResponse answer) {
      addSecurityHeaders(answer.headers());
      if (viewOnly) {
        answer.headers().set(Headers.VIEW_ONLY, true);
      }
      logRefusal(answer.status().code());
    }
    context.write(part, promise);
  }

  /** Adds the security headers. The console's static files set their own content policy. */
  private static void addSecurityHeaders(HttpHeaders headers) {
    headers
        .set("X-Content-Type-Options", "nosniff")
        .set("Cross-Origin-Resource-Policy", "same-origin");
    if (!headers.contains(POLICY)) {
      headers.set(POLICY, "sandbox").set("Cache-Control", "no-store");
      if (!headers.contains(HttpHeaderNames.CONTENT_TYPE)) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, "application/octet-stream");
      }
    }
  }

  private void logRefusal(int status) {
    if (status == 401 || status == 403) {
      // Log no query, because it may hold a secret, and no control characters.
      String line = lastRequest.replaceFirst("(?s)[?#].*", "").replaceAll("[^ -~]", "?");
      String source =
          consoleUser == null || status == 401 ? peer : consoleUser.name() + " at " + peer;
      gate.trust().consoleUsers().onRefused(line + " from " + source + " with status " + status);
    }
  }
}
