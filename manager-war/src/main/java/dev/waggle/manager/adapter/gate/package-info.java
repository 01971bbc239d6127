/**
 * The gate: all listeners of a node, and a proxy behind them. {@code access.Routes} says who may
 * send which request and where it goes; {@code Handlers} lists what the gate does beyond
 * forwarding. The packages below import only downwards, in the order of {@code
 * docs/design/gate.md}.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate;
