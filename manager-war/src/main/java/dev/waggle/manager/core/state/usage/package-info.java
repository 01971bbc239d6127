/** CPU and memory samples of tasks and nodes. The leader keeps them in memory only. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.state.usage;
