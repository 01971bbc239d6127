package dev.waggle.manager.adapter.gate.access;

import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;

/**
 * Authorizes the original caller (origin) of a forwarded request again, because the forwarding
 * manager may have a stale state or another version's route table. Runs on the event loops.
 */
public final class OriginGuard {
  /** The error for a request that a former manager forwards. */
  public static final String NO_MANAGER =
      "the request was forwarded by a node that is no longer a manager: use another manager";

  private OriginGuard() {}

  /** Returns the caller, or a {@code Denied} one if the origin may not send the request. */
  public static Caller check(Caller caller, HttpRequest request, Trust trust) {
    String forwardedFor = caller.isManager() ? request.headers().get(Headers.FORWARDED_FOR) : null;
    if (forwardedFor == null || Caller.namesSocketOfManager(forwardedFor)) {
      return caller;
    }
    // An origin that this version cannot read has no rights.
    Caller origin =
        Caller.parse(forwardedFor)
            .orElseGet(() -> new Caller.Anonymous(""))
            .withCurrentRole(trust.managers());
    Caller verified =
        origin instanceof Caller.ConsoleUser consoleUser
            ? ConsoleUserGuard.checkForwarded(consoleUser, trust)
            : ClientGuard.denied(origin, trust.clients()).orElse(origin);
    return refusal(verified, request)
        .<Caller>map(refused -> new Caller.Denied(refused.status(), refused.message()))
        .orElse(caller);
  }

  /** Rechecks a manager's running request. Returns the refusal that it would get now, if any. */
  public static Optional<Route.Refused> recheck(Caller caller, HttpRequest request, Trust trust) {
    if (!caller.isManager()) {
      return Optional.empty();
    }
    Caller current = check(caller.withCurrentRole(trust.managers()), request, trust);
    if (current instanceof Caller.Node
        && !current.isManager()
        && request.headers().contains(Headers.FORWARDED_FOR)) {
      return Optional.of(new Route.Refused(503, NO_MANAGER));
    }
    return current.isManager() ? Optional.empty() : refusal(current, request);
  }

  static Optional<Route.Refused> refusal(Caller caller, HttpRequest request) {
    return Routes.of(caller, request.method().name(), request.uri(), Routes.Preference.NOTHING)
            instanceof Route.Refused refused
        ? Optional.of(refused)
        : Optional.empty();
  }
}
