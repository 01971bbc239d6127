/** Applies restart policies: whether and when a task is replaced. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.restart;
