/** A stack's values: how a deploy, a rollback and {@code waggle stack env} change them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.stackvalues;
