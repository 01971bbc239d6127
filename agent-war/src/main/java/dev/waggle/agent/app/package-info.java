/** The agent's settings, wiring and event loop. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.app;
