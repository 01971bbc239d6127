/** Gives up local data: resets a pin, or removes or accepts one copy. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.data.reset;
