package dev.waggle.archfixture.parts.core.reading;

/** Planted as the target of forbidden imports. */
public record View() {}
