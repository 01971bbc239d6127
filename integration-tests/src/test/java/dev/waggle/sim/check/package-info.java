/** The invariants. */
@org.jspecify.annotations.NullMarked
package dev.waggle.sim.check;
