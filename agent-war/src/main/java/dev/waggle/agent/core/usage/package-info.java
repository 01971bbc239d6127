/** Turns the counters of the tasks and the machine into usage reports. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.usage;
