/** The interface through which the agent runs tasks. The packages below it implement it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine;
