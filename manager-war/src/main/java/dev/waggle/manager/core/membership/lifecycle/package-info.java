/**
 * A node's lifecycle: init, join, leave, role changes, renewal, unlock, recovery and restore. Begin
 * with {@link LocalNodeState} and {@link NodeStepper}.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.membership.lifecycle;
