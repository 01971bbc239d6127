/** Image pulls, shared between waiting tasks, with progress reports and a stall timeout. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker.pull;
