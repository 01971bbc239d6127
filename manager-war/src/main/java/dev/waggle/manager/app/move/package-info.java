/** Drives the moves of pinned data, on the manager that a client has asked. */
@NullMarked
package dev.waggle.manager.app.move;

import org.jspecify.annotations.NullMarked;
