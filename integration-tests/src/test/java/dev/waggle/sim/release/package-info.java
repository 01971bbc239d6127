/** The simulation of good and bad releases, with all policies at once. */
package dev.waggle.sim.release;
