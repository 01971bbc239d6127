/** {@code waggle volume ls}: the local volumes of all nodes. */
@NullMarked
package dev.waggle.cli.volume;

import org.jspecify.annotations.NullMarked;
