/** What labels add to Docker's swarm: rebalancing, start order, cron and pinned volumes. */
@NullMarked
package dev.waggle.manager.core.policy;

import org.jspecify.annotations.NullMarked;
