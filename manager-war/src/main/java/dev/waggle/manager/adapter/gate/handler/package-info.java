/** The interface between the proxy and the code that knows Docker's routes. */
@NullMarked
package dev.waggle.manager.adapter.gate.handler;

import org.jspecify.annotations.NullMarked;
