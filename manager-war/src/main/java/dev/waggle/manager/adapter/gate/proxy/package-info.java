/** Proxies a request and its answer: bodies, limits, retries, tunnels. Knows no Docker path. */
@NullMarked
package dev.waggle.manager.adapter.gate.proxy;

import org.jspecify.annotations.NullMarked;
