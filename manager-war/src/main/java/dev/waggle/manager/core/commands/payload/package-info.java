/** API commands on secrets and configs. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.payload;
