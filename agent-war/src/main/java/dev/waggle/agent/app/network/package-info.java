/** The threads that maintain a node's networks, and the engine wrapper that waits for them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.app.network;
