package dev.waggle.archfixture.gate.adapter.gate.proxy;

import dev.waggle.archfixture.gate.adapter.gate.engine.KnowsTheProxy;

/** Planted: a proxy that names a handler. */
public record KnowsAHandler(KnowsTheProxy handler) {}
