/** Pull requests to the engine: shared by the tasks that wait, with progress and a stall limit. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker.pull;
