/** The state of a restored swarm, and the rules by which nodes rejoin it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.membership.backup;
