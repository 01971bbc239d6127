/** Node authentication: the swarm's CA, join tokens and mutual TLS. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.security;
