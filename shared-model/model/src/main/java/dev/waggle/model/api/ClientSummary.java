package dev.waggle.model.api;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One entry in the list of API clients that have a certificate.
 *
 * @param stack the only one that it may change; absent if it is root
 */
public record ClientSummary(
    String name,
    State state,
    Instant createdAt,
    Instant expiresAt,
    List<String> hosts,
    Optional<String> stack) {
  /** The state of the client's certificate. */
  public enum State implements ApiNamed {
    VALID,
    EXPIRED,
    REVOKED,
    /** The swarm's root CA was rotated, and the client trusts the old one. */
    SUPERSEDED
  }

  public ClientSummary {
    hosts = Copies.of(hosts);
  }
}
