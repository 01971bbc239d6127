/** The swarm's history, in a database on this node. No decision depends on it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.history;
