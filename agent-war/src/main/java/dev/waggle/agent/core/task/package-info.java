/** The state machine of one task. Pure: no I/O, clock or thread. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.task;
