/** The threads that keep a node's networks, and what makes its tasks wait for them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.app.network;
