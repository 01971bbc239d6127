/** {@code waggle top}: what nodes, services and tasks use. */
@NullMarked
package dev.waggle.cli.top;

import org.jspecify.annotations.NullMarked;
