/** Keeps the logs of tasks, and streams and searches them for the managers. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.app.logs;
