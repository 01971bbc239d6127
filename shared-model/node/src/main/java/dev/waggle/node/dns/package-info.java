/**
 * The DNS settings that a container on an overlay network is created with. The agent needs them for
 * tasks, and the gate for standalone containers.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.node.dns;
