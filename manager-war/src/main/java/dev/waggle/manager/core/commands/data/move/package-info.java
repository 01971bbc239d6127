/** Plans, begins and ends the moves of pinned data between nodes. */
@NullMarked
package dev.waggle.manager.core.commands.data.move;

import org.jspecify.annotations.NullMarked;
