/** The runner of the host's programs, outside {@code adapter} because two adapters share it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.os;
