/** The file that {@code waggle backup} writes. The manager and the launcher both read it. */
@NullMarked
package dev.waggle.node.backup;

import org.jspecify.annotations.NullMarked;
