/** The simulation of two stacks with local data, whose machines and swarm come and go. */
package dev.waggle.sim.data;
