package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Extra;
import java.util.Optional;

/** A task's limits on CPU (10^9 per core), memory and processes. */
public record Limit(
    Optional<Long> nanoCpus, Optional<Long> memoryBytes, Optional<Long> pids, Extra extra) {}
