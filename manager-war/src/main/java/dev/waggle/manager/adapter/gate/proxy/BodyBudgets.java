package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.http.GateLimits;

/**
 * One body budget for each kind of caller, so that none can starve another.
 *
 * @param trusted for the API socket, remote clients and managers
 * @param viewers for the console's viewers and operators
 */
record BodyBudgets(
    BodyBudget trusted,
    BodyBudget workers,
    BodyBudget administrators,
    BodyBudget viewers,
    BodyBudget unauthenticated) {

  static BodyBudgets of(GateLimits limits) {
    long inFlight = limits.bodiesInFlight();
    return new BodyBudgets(
        new BodyBudget(inFlight),
        new BodyBudget(inFlight, inFlight / 2),
        new BodyBudget(inFlight, Math.max(limits.maxBody(), inFlight / 2)),
        new BodyBudget(GateLimits.VIEWERS_BODIES, GateLimits.VIEWERS_BODIES / 4),
        new BodyBudget(GateLimits.UNAUTHENTICATED_BODIES));
  }

  BodyBudgets withOwnUnauthenticatedBudget() {
    return new BodyBudgets(
        trusted,
        workers,
        administrators,
        viewers,
        new BodyBudget(GateLimits.UNAUTHENTICATED_BODIES));
  }
}
