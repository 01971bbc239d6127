/** An agent's core with a simulated engine, kernel and disk. */
@org.jspecify.annotations.NullMarked
package dev.waggle.sim.agent;
