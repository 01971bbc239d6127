/**
 * Decides the local mode of networks, in which all nodes share one engine and need no privilege.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.localnet;
