package dev.waggle.model.spec.container;

import dev.waggle.model.meta.Extra;
import java.util.Optional;

/** A container's reference to a config. Id and name must be of the same config. */
public record ConfigReference(
    Optional<FileTarget> file,
    Optional<RuntimeTarget> runtime,
    Optional<String> configId,
    Optional<String> configName,
    Extra extra) {}
