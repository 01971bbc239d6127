package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateHeaders;
import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.manager.adapter.gate.http.ServerSyntax;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Builds the request head that the gate forwards to each kind of target. */
public record OutgoingHead(HttpRequest request, Caller caller) {
  private static final String HOST = "localhost";

  /** Returns the head for an engine, without Waggle's headers. */
  public HttpRequest toEngine() {
    HttpRequest head = GateHeaders.sanitize(request, caller);
    HttpHeaders headers = head.headers();
    for (String name : List.copyOf(headers.names())) {
      if (name.toLowerCase(Locale.ROOT).startsWith("x-waggle-")) {
        headers.remove(name);
      }
    }
    String protocol = request.headers().get(HttpHeaderNames.UPGRADE);
    if (protocol != null && wantsUpgrade()) {
      headers.set(HttpHeaderNames.CONNECTION, "Upgrade").set(HttpHeaderNames.UPGRADE, protocol);
    }
    return head;
  }

  boolean wantsUpgrade() {
    return request.headers().containsValue(HttpHeaderNames.CONNECTION, "upgrade", true);
  }

  /** Returns the head for this node's server, with the gate's secret and the caller. */
  public HttpRequest toServer(GateSecret secret, Optional<ForwardedRequest> forwarded) {
    HttpRequest head = ServerSyntax.repaired(GateHeaders.sanitize(request, caller));
    HttpHeaders headers = head.headers();
    headers
        .set(HttpHeaderNames.HOST, HOST)
        .set(Headers.GATE, secret.headerValue())
        .set(Headers.CALLER, caller.text());
    if (caller.isOperator() || caller instanceof Caller.Key) {
      headers.set(Headers.API_VERSION, ApiVersion.HIGHEST.text());
    }
    forwarded.ifPresent(id -> headers.set(Headers.REQUEST, id.text()));
    return head;
  }

  /**
   * Returns the head for the leader, which trusts this manager to name the original caller.
   *
   * @param forwarded the id by which the leader deduplicates a retried write
   */
  public HttpRequest toLeader(String ownNodeId, int hops, Optional<ForwardedRequest> forwarded) {
    HttpRequest head = GateHeaders.sanitize(request, caller);
    HttpHeaders headers = head.headers();
    headers.set(HttpHeaderNames.HOST, HOST).set(Headers.HOPS, Integer.toString(hops + 1));
    headers.set(
        Headers.FORWARDED_FOR,
        caller instanceof Caller.Local local
            ? "uid " + Integer.toUnsignedString(local.uid()) + " @ " + ownNodeId
            : caller.text());
    headers.set(Headers.API_VERSION, ApiVersion.HIGHEST.text());
    forwarded.ifPresent(id -> headers.set(Headers.REQUEST, id.text()));
    return head;
  }
}
