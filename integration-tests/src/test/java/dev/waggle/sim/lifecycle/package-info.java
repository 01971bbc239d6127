/** A node's state machine with a simulated data directory and cluster port. */
@org.jspecify.annotations.NullMarked
package dev.waggle.sim.lifecycle;
