package dev.waggle.archfixture.gate.adapter.gate;

/** What a planted violation reaches for. */
public record Top() {}
