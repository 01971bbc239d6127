package dev.waggle.manager.core.reading.site;

import dev.waggle.model.site.SiteStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * What a visitor gets through the proxy.
 *
 * @param status 0 without an HTTP answer
 * @param redirected whether it is that of the page to which the site redirects
 */
public record Answer(
    Kind kind,
    int status,
    Instant at,
    long millis,
    Optional<SiteStatus.Certificate> certificate,
    boolean redirected) {

  public enum Kind {
    HTTP,
    /** The recipe's router for missing routes has answered. */
    NO_ROUTE,
    /** A 404 with Traefik's own headers, which are also those of an application in Go. */
    BARE_404,
    TIMEOUT,
    REDIRECT_LOOP,
    TLS_FAILED,
    NO_PROXY,
    /** Another program has the proxy's port on this machine. */
    OTHER_PROGRAM,
    /** The router of another service takes the request. */
    OTHER_ROUTER
  }

  /** How bad an answer is for visitors, best first. */
  enum Grade {
    SUCCESS,
    CLIENT_ERROR,
    /** What an application says to a name that it does not know. */
    BAD_REQUEST,
    SERVER_ERROR,
    NO_ANSWER;

    boolean isWorseThan(Grade other) {
      return compareTo(other) > 0;
    }
  }

  public Answer(
      Kind kind,
      int status,
      Instant at,
      long millis,
      Optional<SiteStatus.Certificate> certificate) {
    this(kind, status, at, millis, certificate, false);
  }

  /** Empty if the answer proves nothing about the site. */
  Optional<Grade> grade() {
    return switch (kind) {
      case HTTP -> Optional.of(isUnreached() ? Grade.NO_ANSWER : gradeOf(status));
      case REDIRECT_LOOP -> Optional.of(Grade.SERVER_ERROR);
      case NO_ROUTE, TIMEOUT -> Optional.of(Grade.NO_ANSWER);
      case BARE_404, TLS_FAILED, NO_PROXY, OTHER_PROGRAM, OTHER_ROUTER -> Optional.empty();
    };
  }

  private static Grade gradeOf(int status) {
    if (status == 400) {
      return Grade.BAD_REQUEST;
    }
    return status < 400 ? Grade.SUCCESS : status < 500 ? Grade.CLIENT_ERROR : Grade.SERVER_ERROR;
  }

  boolean is(Grade grade) {
    return grade().equals(Optional.of(grade));
  }

  boolean isWorseThan(Grade other) {
    return grade().filter(own -> own.isWorseThan(other)).isPresent();
  }

  /** Whether it is a 400 or worse. */
  boolean isFault() {
    return isWorseThan(Grade.CLIENT_ERROR);
  }

  /** Some applications say this, and not 400, to a name that they do not know. */
  boolean isForbidden() {
    return kind == Kind.HTTP && status == 403;
  }

  boolean isNotFound() {
    return kind == Kind.HTTP && status == 404;
  }

  boolean isMaintenance() {
    return kind == Kind.HTTP && status == 503;
  }

  boolean isRedirect() {
    return Set.of(301, 302, 303, 307, 308).contains(status);
  }

  boolean isUp() {
    return kind == Kind.HTTP && status < 500;
  }

  Answer as(Kind other) {
    return new Answer(other, status, at, millis, certificate, redirected);
  }

  /** Whether the proxy has not reached the application. */
  boolean isUnreached() {
    return kind == Kind.NO_ROUTE || status == 502 || status == 504;
  }

  String text() {
    String text =
        switch (kind) {
          case HTTP, BARE_404, OTHER_ROUTER -> status > 0 ? String.valueOf(status) : "timeout";
          case NO_ROUTE -> "404, no route";
          case TIMEOUT -> "timeout";
          case REDIRECT_LOOP -> "redirect loop";
          case TLS_FAILED -> "TLS failed";
          case NO_PROXY, OTHER_PROGRAM -> "no proxy";
        };
    return redirected ? text + " after a redirect" : text;
  }
}
