package dev.waggle.archfixture.gate.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.http.RequestPath;

/** Planted: a proxy that matches paths by itself. */
public record ReadsAPath(RequestPath path) {}
