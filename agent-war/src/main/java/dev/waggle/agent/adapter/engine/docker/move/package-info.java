/** A node's part in a move of local data: GNU tar on the engine's own directories. */
@NullMarked
package dev.waggle.agent.adapter.engine.docker.move;

import org.jspecify.annotations.NullMarked;
