/** {@code waggle volume}: lists and moves the local volumes of all nodes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.volume;
