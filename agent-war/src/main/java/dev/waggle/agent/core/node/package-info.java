/** All tasks of a node. Ties the other core packages together. Pure: no I/O, clock or thread. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.node;
