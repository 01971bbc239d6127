/** Tasks as plain processes of this host. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.process;
