/** Injects real faults on real hosts, and checks that guarantees hold and the swarm recovers. */
@org.jspecify.annotations.NullMarked
package dev.waggle.it.chaos;
