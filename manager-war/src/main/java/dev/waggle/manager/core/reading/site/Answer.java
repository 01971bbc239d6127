package dev.waggle.manager.core.reading.site;

import dev.waggle.model.site.SiteStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of one request through the proxy.
 *
 * @param status 0 without an HTTP answer
 */
public record Answer(
    Kind kind, int status, Instant at, long millis, Optional<SiteStatus.Certificate> certificate) {

  public enum Kind {
    HTTP,
    /** The recipe's router for missing routes has answered. */
    NO_ROUTE,
    /** A 404 with Traefik's own headers, which are also those of an application in Go. */
    BARE_404,
    TIMEOUT,
    TLS_FAILED,
    NO_PROXY
  }

  boolean isUp() {
    return kind == Kind.HTTP && status < 500;
  }

  SiteStatus.State state() {
    if (kind == Kind.BARE_404) {
      return SiteStatus.State.UNKNOWN;
    }
    return isUp() ? SiteStatus.State.UP : SiteStatus.State.DOWN;
  }

  Answer asHttp() {
    return new Answer(Kind.HTTP, status, at, millis, certificate);
  }

  /** Whether the proxy has not reached the application. */
  boolean isUnreached() {
    return kind == Kind.NO_ROUTE || status == 502 || status == 504;
  }

  String text() {
    return switch (kind) {
      case HTTP, BARE_404 -> String.valueOf(status);
      case NO_ROUTE -> "404, no route";
      case TIMEOUT -> "timeout";
      case TLS_FAILED -> "TLS failed";
      case NO_PROXY -> "no proxy";
    };
  }
}
