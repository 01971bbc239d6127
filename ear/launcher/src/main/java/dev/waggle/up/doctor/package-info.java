/** {@code waggle doctor}: what a machine lacks for a node, and which nodes it cannot reach. */
@NullMarked
package dev.waggle.up.doctor;

import org.jspecify.annotations.NullMarked;
