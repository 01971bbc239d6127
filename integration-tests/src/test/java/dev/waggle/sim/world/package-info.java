/** Time, randomness, machines, their network and their faults. */
@org.jspecify.annotations.NullMarked
package dev.waggle.sim.world;
