/** A manager's core with a simulated log. */
@org.jspecify.annotations.NullMarked
package dev.waggle.sim.manager;
