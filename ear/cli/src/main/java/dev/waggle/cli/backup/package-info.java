/** The commands {@code waggle backup}, {@code restore} and {@code rejoin}. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.backup;
