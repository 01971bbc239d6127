/** {@code waggle volume ls}: the local volumes of all nodes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.volume;
