/** The logic of local network mode, in which all nodes share one engine and need no privileges. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.localnet;
