/** Sends the output of tasks to a manager that calls. */
@NullMarked
package dev.waggle.agent.app.logs;

import org.jspecify.annotations.NullMarked;
