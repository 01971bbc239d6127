/** The handlers of the event streams: Docker's, and the history. */
@NullMarked
package dev.waggle.manager.adapter.gate.events;

import org.jspecify.annotations.NullMarked;
