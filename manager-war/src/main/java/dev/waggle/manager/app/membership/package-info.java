/**
 * Drives the state machine of a node's lifecycle: {@link NodeLoop} is its thread, {@link
 * NodeActions} and {@link NodeQueries} do what it asks. Nothing here decides a transition.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.app.membership;
