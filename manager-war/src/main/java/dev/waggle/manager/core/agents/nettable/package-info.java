/** Builds the table of overlay networks from nodes' reports, and sends it to the agents. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.agents.nettable;
