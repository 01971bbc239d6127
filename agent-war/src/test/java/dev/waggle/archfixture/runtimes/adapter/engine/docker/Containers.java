package dev.waggle.archfixture.runtimes.adapter.engine.docker;

/** The class that the planted ones must not know. */
public record Containers() {}
