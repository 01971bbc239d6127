/**
 * Commands on local data. What a deploy has found on the nodes is shared with its desired state.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.data;
