/** Turns the counters of the tasks and the machine into usage reports. */
@NullMarked
package dev.waggle.agent.core.usage;

import org.jspecify.annotations.NullMarked;
