package dev.waggle.model.object.service;

import java.time.Instant;
import java.util.Optional;

/** A job's current iteration, and when it started. */
public record JobStatus(JobIteration jobIteration, Optional<Instant> lastExecution) {}
