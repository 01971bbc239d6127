package dev.waggle.model.spec.cluster;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Driver;
import java.util.Optional;

/** Cluster-wide defaults for tasks. */
public record TaskDefaults(Optional<Driver> logDriver, Extra extra) {}
