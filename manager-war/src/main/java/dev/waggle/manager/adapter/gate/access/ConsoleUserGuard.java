package dev.waggle.manager.adapter.gate.access;

import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The check of a console session, for each request. Runs on the event loops. */
public final class ConsoleUserGuard {
  /** The most cookies to try. A browser holds one for each manager it has used on a host. */
  private static final int MAX_COOKIES = 32;

  private static final Route.Refused NO_SESSION =
      new Route.Refused(401, SessionCommands.NO_SESSION.message());
  private static final Route.Refused STARTING =
      new Route.Refused(503, "this manager is starting: try again in a moment");
  private static final String OTHER_SITE = "the console refuses requests from other sites";
  private static final Caller NO_LEADER =
      new Caller.Denied(
          503,
          "this manager has no contact to a leader, so every session is view-only: start the other managers, or use one of them");
  private static final Caller VIEW_ONLY =
      new Caller.Denied(
          403,
          "this session is view-only, because its manager has restarted or is another one, and plain HTTP cannot tell who had the port meanwhile: run \"waggle console\" for a new link");

  private ConsoleUserGuard() {}

  /**
   * Whether the request's key is view-only. Call it before {@link #identifyCaller} removes the key.
   */
  public static boolean isViewOnly(HttpRequest request, Trust trust) {
    String key = request.headers().get(Headers.KEY);
    return key != null && trust.consoleUsers().isViewOnly(key);
  }

  /**
   * Authenticates a request to the console's port. Removes the session's secrets from the request,
   * so that they reach neither a server nor another manager.
   *
   * @param starting whether this manager may not have loaded the session yet
   */
  public static Caller identifyCaller(
      HttpRequest request, String address, Trust trust, boolean starting) {
    HttpHeaders headers = request.headers();
    Optional<Caller.ConsoleUser> consoleUser = identify(headers, trust.consoleUsers());
    boolean viewOnly = isViewOnly(request, trust);
    headers.remove(HttpHeaderNames.COOKIE);
    for (String name : List.copyOf(headers.names())) {
      if (name.toLowerCase(Locale.ROOT).startsWith("x-waggle-")
          && !name.equalsIgnoreCase(Headers.READ)) {
        headers.remove(name);
      }
    }
    if (!headers.getAll("Sec-Fetch-Site").stream().allMatch("same-origin"::equals)) {
      // A cross-site GET may load the page without a session, because any site may link to it.
      return request.method().equals(HttpMethod.GET)
          ? new Caller.Visitor(address, new Route.Refused(403, OTHER_SITE))
          : new Caller.Denied(403, OTHER_SITE);
    }
    if (consoleUser.isEmpty()) {
      return new Caller.Visitor(address, starting ? STARTING : NO_SESSION);
    }
    if (viewOnly) {
      return asViewer(consoleUser.get(), request, VIEW_ONLY);
    }
    // Without a leader the session may have been revoked. A viewer can still see the outage.
    return trust.clients().isUpToDate()
        ? consoleUser.get()
        : asViewer(consoleUser.get(), request, NO_LEADER);
  }

  /** Tries every Waggle cookie, because each manager behind a proxy uses its own cookie name. */
  private static Optional<Caller.ConsoleUser> identify(
      HttpHeaders headers, ConsoleUsers consoleUsers) {
    String key = headers.get(Headers.KEY);
    if (key == null) {
      return Optional.empty();
    }
    return headers.getAll(HttpHeaderNames.COOKIE).stream()
        .flatMap(line -> ServerCookieDecoder.LAX.decodeAll(line).stream())
        .filter(cookie ->
            cookie.name().startsWith(ConsoleUsers.COOKIE)
                || cookie.name().startsWith(ConsoleUsers.SECURE_COOKIE))
        .limit(MAX_COOKIES)
        .flatMap(cookie -> consoleUsers.identify(cookie.value(), key).stream())
        .findFirst();
  }

  /** Downgrades the user to viewer. Returns {@code denied} if the request needs a higher role. */
  private static Caller asViewer(
      Caller.ConsoleUser consoleUser, HttpRequest request, Caller denied) {
    Caller.ConsoleUser viewer = consoleUser.asViewer();
    return OriginGuard.refusal(viewer, request).isPresent()
            && OriginGuard.refusal(consoleUser, request).isEmpty()
        ? denied
        : viewer;
  }

  /** Checks the session of a forwarded request. Returns {@code Denied} if it is not valid. */
  static Caller checkForwarded(Caller.ConsoleUser consoleUser, Trust trust) {
    if (consoleUser.local()
        ? consoleUser.role() == ConsoleRole.VIEWER
        : trust.consoleUsers().isValid(consoleUser)) {
      return consoleUser;
    }
    // A stale state may lack the session, so answer 503: a 401 would log the user out.
    Route.Refused error = trust.clients().isUpToDate() ? NO_SESSION : STARTING;
    return new Caller.Denied(error.status(), error.message());
  }
}
