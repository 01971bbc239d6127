/** The settings of the swarm: Raft, the CA, the dispatcher and defaults for tasks. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.spec.cluster;
