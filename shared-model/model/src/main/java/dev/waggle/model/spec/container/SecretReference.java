package dev.waggle.model.spec.container;

import dev.waggle.model.meta.Extra;
import java.util.Optional;

/** A container's reference to a secret. Id and name must be of the same secret. */
public record SecretReference(
    Optional<FileTarget> file,
    Optional<String> secretId,
    Optional<String> secretName,
    Extra extra) {}
