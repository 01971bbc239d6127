/** Streams task logs to the manager that requests them. */
@NullMarked
package dev.waggle.agent.app.logs;

import org.jspecify.annotations.NullMarked;
