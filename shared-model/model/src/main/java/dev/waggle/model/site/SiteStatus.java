package dev.waggle.model.site;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.meta.OpenEnum;
import java.time.Instant;
import java.util.Optional;

/**
 * What a site last answered to one manager. It holds no secret, so read-only users may see it.
 *
 * @param answer the HTTP status or why there is none, for people
 * @param cause the likely cause and what to do, if it is not up
 * @param millis how long the answer took
 */
public record SiteStatus(
    String url,
    String host,
    String service,
    Optional<String> stack,
    State state,
    String answer,
    Optional<Integer> httpStatus,
    Optional<String> cause,
    Optional<Long> millis,
    Optional<Instant> checkedAt,
    Optional<Certificate> certificate) {

  public enum State implements OpenEnum, ApiNamed {
    /** It was not asked yet, or the answer may be that of a middleware, router or other program. */
    UNKNOWN,
    /** The application answers with a status below 500, and has not turned to 400. */
    UP,
    DOWN,
    /** It has no replicas, or the user has opted out. */
    UNCHECKED
  }

  /**
   * What the proxy has presented. Its chain is not verified, because the CA may be private.
   *
   * @param valid whether it has the site's name and has not expired
   * @param expiresAt absent if it lacks the name, as the proxy's self-signed one does
   * @param expiresSoon whether less than a sixth of its lifetime is left, so that renewal is
   *     overdue
   */
  public record Certificate(boolean valid, Optional<Instant> expiresAt, boolean expiresSoon) {
    /** Whether the site needs a new one. */
    public boolean needsIssuing() {
      return !valid || expiresSoon;
    }
  }
}
