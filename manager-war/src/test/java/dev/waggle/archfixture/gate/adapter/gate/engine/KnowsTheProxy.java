package dev.waggle.archfixture.gate.adapter.gate.engine;

import dev.waggle.archfixture.gate.adapter.gate.proxy.KnowsAHandler;

/** Planted: a handler that reaches into the proxy, which closes a cycle. */
public record KnowsTheProxy(KnowsAHandler proxy) {}
