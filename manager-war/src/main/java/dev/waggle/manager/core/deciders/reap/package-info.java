/** Deletes ended tasks, unused specs, superseded secrets and expired console sessions. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.reap;
