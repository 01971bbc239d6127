/** Streams task logs to the manager that requests them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.app.logs;
