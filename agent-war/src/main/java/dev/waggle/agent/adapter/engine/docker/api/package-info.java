/** The connection to the engine: its clients, queries, answers and events. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker.api;
