/** {@code waggle doctor}: what a machine lacks for a node, and which nodes it cannot reach. */
@NullMarked
package dev.waggle.cli.doctor;

import org.jspecify.annotations.NullMarked;
