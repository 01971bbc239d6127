/** A task's spec, name and image as the engine takes them. */
@NullMarked
package dev.waggle.agent.adapter.engine.docker.translate;

import org.jspecify.annotations.NullMarked;
