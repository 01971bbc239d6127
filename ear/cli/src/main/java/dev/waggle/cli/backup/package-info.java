/** The commands {@code waggle backup}, {@code restore} and {@code rejoin}. */
@NullMarked
package dev.waggle.cli.backup;

import org.jspecify.annotations.NullMarked;
