/** The handlers of the event streams: Docker's, and the history. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.events;
