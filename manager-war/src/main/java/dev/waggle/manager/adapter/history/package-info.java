/** The swarm's history, in a database on this node. No decision depends on it. */
@NullMarked
package dev.waggle.manager.adapter.history;

import org.jspecify.annotations.NullMarked;
