/** The file that {@code waggle backup} writes. The manager and the launcher both read it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.node.backup;
