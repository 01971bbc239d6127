/**
 * The way of one request and its answer: bodies, limits, retries, tunnels. It knows no Docker path.
 */
@NullMarked
package dev.waggle.manager.adapter.gate.proxy;

import org.jspecify.annotations.NullMarked;
