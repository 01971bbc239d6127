/** Which nodes form the swarm, which of them vote, and how a lost swarm is restored. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.membership;
