/** A node's view of the network table, and the interfaces that apply it to the host. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.network;
