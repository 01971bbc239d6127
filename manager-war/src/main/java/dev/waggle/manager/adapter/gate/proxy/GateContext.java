package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.adapter.gate.access.Trust;
import dev.waggle.manager.adapter.gate.handler.HandlerTable;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.upstream.Backends;

/** The state that all connections of one gate share. */
public record GateContext(
    GateLimits limits,
    Trust trust,
    Backends backends,
    HandlerTable handlers,
    BodyBudgets bodies,
    RequestCounts requests) {

  public GateContext(GateLimits limits, Trust trust, Backends backends, HandlerTable handlers) {
    this(limits, trust, backends, handlers, BodyBudgets.of(limits), new RequestCounts());
  }

  /** Returns a copy with a separate budget, so that anonymous bodies cannot block node joins. */
  public GateContext withOwnUnauthenticatedBudget() {
    return new GateContext(
        limits, trust, backends, handlers, bodies.withOwnUnauthenticatedBudget(), requests);
  }
}
