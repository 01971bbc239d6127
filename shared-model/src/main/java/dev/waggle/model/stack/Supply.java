package dev.waggle.model.stack;

/** The input whose bytes are those of the secret or config with that name in the swarm. */
public record Supply(Input input, boolean secret, String name) {}
