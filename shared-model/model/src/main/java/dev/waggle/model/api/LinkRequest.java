package dev.waggle.model.api;

import java.time.Duration;
import java.util.Optional;

/**
 * A request for a link to the console.
 *
 * @param name who will use it, for the history; {@code admin} if absent
 * @param role {@code viewer}, {@code operator} or, if absent, {@code administrator}
 * @param lifetime of the session, from now on; 24 hours if absent
 */
public record LinkRequest(
    Optional<String> name, Optional<String> role, Optional<Duration> lifetime) {}
