/** The interface between the proxy and the code that knows Docker's routes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.handler;
