package dev.waggle.archfixture.gate.adapter.gate.engine;

import dev.waggle.archfixture.gate.adapter.gate.Top;

/** Planted: a handler that imports upwards. */
public record KnowsTheTop(Top top) {}
