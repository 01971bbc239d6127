/** The handlers that translate requests for an engine of another API version than the client's. */
@NullMarked
package dev.waggle.manager.adapter.gate.engine;

import org.jspecify.annotations.NullMarked;
