/** Tasks as containers of a Docker Engine. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.docker;
