/** Copies the backups of one stack into another, as from production into staging. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.data.copy;
