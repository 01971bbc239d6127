/** Translates a task's spec, name and image into engine requests. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker.translate;
