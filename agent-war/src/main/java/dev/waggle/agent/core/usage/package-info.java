/** Turns the counters of tasks and machine into what they use. */
@NullMarked
package dev.waggle.agent.core.usage;

import org.jspecify.annotations.NullMarked;
