/** The recordings of a real swarm, played again on Waggle: {@code docs/design/golden.md}. */
package dev.waggle.it.golden;
