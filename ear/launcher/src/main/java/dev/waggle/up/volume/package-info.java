/** {@code waggle volume ls}: the local volumes of all nodes. */
@NullMarked
package dev.waggle.up.volume;

import org.jspecify.annotations.NullMarked;
