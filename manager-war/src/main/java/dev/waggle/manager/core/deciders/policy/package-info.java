/** Policies set by labels: autoscaling, rebalancing, start order, cron and pinned volumes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.policy;
