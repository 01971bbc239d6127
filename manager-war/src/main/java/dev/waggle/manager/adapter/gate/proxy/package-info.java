/** Proxies a request and its answer: bodies, limits, retries, tunnels. Knows no Docker path. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.proxy;
