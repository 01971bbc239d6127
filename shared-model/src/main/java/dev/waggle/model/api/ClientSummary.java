package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** A client as it is listed. */
public record ClientSummary(
    String name, State state, Instant createdAt, Instant expiresAt, List<String> hosts) {
  /** Whether its certificate counts, or why not. */
  public enum State {
    VALID,
    EXPIRED,
    REVOKED,
    /** The swarm has another root now than the one that the client trusts. */
    SUPERSEDED;

    public String apiName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public ClientSummary {
    hosts = Copies.of(hosts);
  }
}
