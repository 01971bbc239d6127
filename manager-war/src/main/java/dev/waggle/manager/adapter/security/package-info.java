/** Node authentication: the swarm's CA, join tokens and mutual TLS. */
@NullMarked
package dev.waggle.manager.adapter.security;

import org.jspecify.annotations.NullMarked;
