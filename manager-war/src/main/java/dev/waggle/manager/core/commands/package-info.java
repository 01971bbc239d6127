/** Clients' write requests. Each command changes the draft, or refuses and changes nothing. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands;
