/** {@code waggle top}: what nodes, services and tasks use. */
@NullMarked
package dev.waggle.up.top;

import org.jspecify.annotations.NullMarked;
