package dev.waggle.model.meta;

import java.time.Instant;

/** The metadata of every stored object. The times are the leader's, and only for display. */
public record Meta(Version version, Instant createdAt, Instant updatedAt) {}
