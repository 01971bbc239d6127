package dev.waggle.model.values;

import dev.waggle.model.spec.Payload;

/** An env file as it was sent. A task that mounts it must get the same bytes from each checkout. */
public record EnvLayout(FileRole role, Payload text) {}
