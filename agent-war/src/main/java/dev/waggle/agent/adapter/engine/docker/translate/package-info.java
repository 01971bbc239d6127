/** Translates a task's spec, name and image into engine requests. */
@NullMarked
package dev.waggle.agent.adapter.engine.docker.translate;

import org.jspecify.annotations.NullMarked;
