package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Resources;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/** A task's resource limits and reservations. */
@RecordBuilder
public record ResourceRequirements(
    Optional<Limit> limits,
    Optional<Resources> reservations,
    Optional<Long> swapBytes,
    Optional<Long> memorySwappiness,
    Extra extra)
    implements ResourceRequirementsBuilder.With {}
