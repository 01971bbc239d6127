/** Assigns tasks to nodes, and explains why a node was rejected. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.schedule;
