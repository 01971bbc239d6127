package dev.waggle.manager.adapter.gate.access;

import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Handles the gate's internal headers and the hop-by-hop headers. Both are stripped from a client's
 * request. Only a manager may send the headers that describe a forwarded request.
 */
public final class GateHeaders {
  private static final List<String> GATE_ONLY =
      List.of(Headers.GATE, Headers.CALLER, Headers.BUILDER);
  private static final List<String> MANAGER_ONLY =
      List.of(
          Headers.PEER, Headers.FORWARDED_FOR, Headers.HOPS, Headers.REQUEST, Headers.API_VERSION);
  private static final List<AsciiString> HOP_BY_HOP =
      List.of(
          HttpHeaderNames.CONNECTION,
          AsciiString.cached("keep-alive"),
          AsciiString.cached("proxy-connection"),
          HttpHeaderNames.PROXY_AUTHORIZATION,
          HttpHeaderNames.TE,
          HttpHeaderNames.UPGRADE);

  private static final Pattern HOP_COUNT = Pattern.compile("\\d{1,4}");

  private GateHeaders() {}

  /** Returns a copy of the request without the headers that the caller may not set. */
  public static HttpRequest sanitize(HttpRequest request, Caller caller) {
    HttpHeaders headers = request.headers().copy();
    removeHopByHop(headers);
    GATE_ONLY.forEach(headers::remove);
    if (!caller.isManager()) {
      MANAGER_ONLY.forEach(headers::remove);
    }
    headers.remove(HttpHeaderNames.EXPECT);
    for (String name : List.copyOf(headers.names())) {
      String lower = name.toLowerCase(Locale.ROOT);
      if (lower.startsWith("x-forwarded-") || lower.equals("forwarded")) {
        headers.remove(name);
      }
    }
    return new DefaultHttpRequest(
        request.protocolVersion(), request.method(), request.uri(), headers);
  }

  /** Removes the hop-by-hop headers, including those that {@code Connection} names. */
  public static void removeHopByHop(HttpHeaders headers) {
    for (String line : headers.getAll(HttpHeaderNames.CONNECTION)) {
      for (String name : line.split(",")) {
        String trimmed = name.trim();
        // Removing a header that frames the body would change where the message ends.
        if (!trimmed.isEmpty()
            && !trimmed.equalsIgnoreCase("content-length")
            && !trimmed.equalsIgnoreCase("transfer-encoding")) {
          headers.remove(trimmed);
        }
      }
    }
    HOP_BY_HOP.forEach(headers::remove);
  }

  /** How often the request was forwarded already; 0 unless a manager says otherwise. */
  public static int hops(HttpRequest request, Caller caller) {
    String value = caller.isManager() ? request.headers().get(Headers.HOPS) : null;
    if (value == null) {
      return 0;
    }
    return HOP_COUNT.matcher(value).matches() ? Integer.parseInt(value) : Integer.MAX_VALUE;
  }

  /** Whether another node's gate forwarded the request. */
  public static boolean isForwarded(HttpRequest request, Caller caller) {
    return !caller.isOperator()
        && !(caller instanceof Caller.Denied)
        && request.headers().contains(Headers.HOPS);
  }

  /**
   * Whether a worker or former manager forwarded the request. Its forwarded-for header is not
   * trusted, and it must not receive what another node asked for, above all a certificate.
   */
  public static boolean isForwardedByNonManager(HttpRequest request, Caller caller) {
    return isForwarded(request, caller) && !caller.isManager();
  }

  /** Whether the leader's response says that it did not process the request. */
  public static boolean isUndecided(HttpObject answer) {
    return answer instanceof HttpResponse head && head.headers().contains(Headers.UNDECIDED)
        || isBodyTimeout(answer);
  }

  /** Whether the leader's gate timed out waiting for a body that was sent in full. */
  public static boolean isBodyTimeout(HttpObject answer) {
    return answer instanceof HttpResponse head
        && head.status().equals(HttpResponseStatus.REQUEST_TIMEOUT);
  }

  public static Routes.Preference preference(HttpRequest request) {
    if ("stale".equalsIgnoreCase(request.headers().get(Headers.READ))) {
      return Routes.Preference.STALE_READ;
    }
    return "leader".equalsIgnoreCase(request.headers().get(Headers.RELAY))
        ? Routes.Preference.RELAY
        : Routes.Preference.NOTHING;
  }
}
