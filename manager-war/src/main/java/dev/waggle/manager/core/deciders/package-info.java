/** Reconciles the desired with the actual state, on the leader and without a request. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders;
