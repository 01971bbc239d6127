/** {@code waggle doctor}: what a machine lacks for a node, and which nodes it cannot reach. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.doctor;
