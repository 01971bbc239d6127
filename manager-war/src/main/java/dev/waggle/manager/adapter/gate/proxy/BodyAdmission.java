package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.http.ServerSyntax;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import java.util.Optional;

/** Admits a request's body to the server: checks its framing, its size and the memory budget. */
final class BodyAdmission {
  private final HttpRequest request;
  private final BodyBudget budget;
  private final String sender;
  private final boolean chargeOnReceipt;
  private final long limit;
  private final long declared;
  private long reserved;

  BodyAdmission(HttpRequest request, Caller caller, GateContext context) {
    this.request = request;
    Caller origin = caller.onBehalfOf(request.headers().get(Headers.FORWARDED_FOR));
    Quota quota = quota(caller.isUnauthenticated(), origin, context.bodies());
    this.budget = quota.budget();
    this.sender = quota.sender();
    this.limit = Math.min(quota.limit(), context.limits().maxBody());
    this.declared = HttpUtil.getContentLength(request, -1L);
    this.chargeOnReceipt =
        caller.isUnauthenticated()
            || declared < 0
            || !sender.isEmpty() && declared > GateLimits.SMALL_BODY;
  }

  /**
   * @param sender whose quota the body counts against; empty if the budget has no quotas
   */
  private record Quota(BodyBudget budget, String sender, long limit) {}

  private static Quota quota(boolean unauthenticated, Caller origin, BodyBudgets budgets) {
    if (unauthenticated) {
      return new Quota(budgets.unauthenticated(), "", GateLimits.UNAUTHENTICATED_BODY);
    }
    if (origin instanceof Caller.ConsoleUser consoleUser) {
      return consoleUser.has(ConsoleRole.ADMINISTRATOR)
          ? new Quota(budgets.administrators(), consoleUser.session().value(), Long.MAX_VALUE)
          : new Quota(budgets.viewers(), consoleUser.session().value(), GateLimits.VIEWERS_BODY);
    }
    if (origin instanceof Caller.Key key) {
      return new Quota(budgets.administrators(), key.text(), Long.MAX_VALUE);
    }
    return origin.nodeId().isEmpty() || origin.isManager()
        ? new Quota(budgets.trusted(), "", Long.MAX_VALUE)
        : new Quota(budgets.workers(), origin.nodeId(), Long.MAX_VALUE);
  }

  boolean isEmpty() {
    return declared <= 0 && !request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING);
  }

  /** Returns why the end of the body is ambiguous; empty if the framing is valid. */
  Optional<String> framingFault() {
    List<String> encodings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    if (encodings.isEmpty()) {
      return Optional.empty();
    }
    if (encodings.size() > 1 || !encodings.getFirst().trim().equalsIgnoreCase("chunked")) {
      return Optional.of("the only supported Transfer-Encoding is chunked");
    }
    return request.protocolVersion().equals(HttpVersion.HTTP_1_0)
        ? Optional.of("HTTP/1.0 has no Transfer-Encoding")
        : Optional.empty();
  }

  /**
   * Reserves the declared length in the budget, or returns a refusal. Workers, console users and
   * unauthenticated callers are charged only for bytes received, so a false length blocks nobody.
   * Small bodies are free, so that stalled large ones cannot block heartbeats.
   */
  Optional<DockerAnswer> reserveDeclared() {
    Optional<DockerAnswer> badType =
        isEmpty() ? Optional.empty() : ServerSyntax.refuseType(request);
    if (declared <= 0 || badType.isPresent()) {
      return badType;
    }
    return chargeOnReceipt || declared <= GateLimits.SMALL_BODY
        ? checkLength(declared)
        : reserve(declared);
  }

  /** Charges a part that {@link #reserveDeclared} did not reserve, or returns a refusal. */
  Optional<DockerAnswer> reservePart(int bytes) {
    return chargeOnReceipt ? reserve(bytes) : Optional.empty();
  }

  private Optional<DockerAnswer> checkLength(long bytes) {
    return bytes <= limit
        ? Optional.empty()
        : Optional.of(
            DockerAnswer.error(413, "request body too large: at most " + limit + " bytes"));
  }

  private Optional<DockerAnswer> reserve(long bytes) {
    Optional<DockerAnswer> tooLong = checkLength(reserved + bytes);
    if (tooLong.isPresent()) {
      return tooLong;
    }
    if (!budget.tryReserve(sender, bytes)) {
      return Optional.of(
          DockerAnswer.undecided(503, "too many large requests at once: try again in a second"));
    }
    reserved += bytes;
    return Optional.empty();
  }

  void release() {
    if (reserved > 0) {
      budget.release(sender, reserved);
      reserved = 0;
    }
  }
}
