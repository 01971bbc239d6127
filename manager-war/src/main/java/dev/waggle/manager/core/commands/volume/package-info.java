/** API commands on cluster volumes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.volume;
