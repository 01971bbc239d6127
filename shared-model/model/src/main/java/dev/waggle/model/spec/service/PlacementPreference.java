package dev.waggle.model.spec.service;

import dev.waggle.model.meta.Extra;
import java.util.Optional;

/** A scheduling preference among the eligible nodes. */
public record PlacementPreference(Optional<SpreadOver> spread, Extra extra) {}
