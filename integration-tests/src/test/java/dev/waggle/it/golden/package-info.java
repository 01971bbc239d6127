/** The recordings of a real swarm, played again on Waggle: {@code docs/design/compat.md}. */
package dev.waggle.it.golden;
