package dev.waggle.model.api;

import java.time.Duration;
import java.util.Optional;

/**
 * Asks to accept a client's certificate for longer.
 *
 * @param lifetime from now on; 90 days if absent
 */
public record ClientRenewal(Optional<Duration> lifetime) {}
