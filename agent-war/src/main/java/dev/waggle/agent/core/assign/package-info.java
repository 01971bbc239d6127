/** The work that the managers have assigned to this node. Pure: no I/O, clock or thread. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.assign;
