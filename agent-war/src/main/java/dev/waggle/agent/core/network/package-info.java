/** What a node makes of the network table, and the ports through which it takes effect. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.network;
