/** The state of an earlier moment, worked out from today's state and the history. */
@NullMarked
package dev.waggle.manager.core.past;

import org.jspecify.annotations.NullMarked;
