/** The files of a task's secrets and configs. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker.files;
