/** Keeps the engine from pruning volumes that a service still needs. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker.keep;
