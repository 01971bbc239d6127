package dev.waggle.model.spec.cluster;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Driver;
import java.util.Optional;

/** Defaults for tasks; accepted and never stored. */
public record TaskDefaults(Optional<Driver> logDriver, Extra extra) {}
