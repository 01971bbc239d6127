/** Validates and stores new networks, including those that the swarm adds for ingress. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.rules.network;
