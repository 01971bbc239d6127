/** The engine's bridges, and the endpoints, aliases and DNS of containers on them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker.network;
