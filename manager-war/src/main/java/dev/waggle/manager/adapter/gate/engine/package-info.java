/** The handlers that translate requests for an engine of another API version than the client's. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.engine;
