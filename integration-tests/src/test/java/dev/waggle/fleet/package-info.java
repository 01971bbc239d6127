/**
 * The fake agents of {@code bench/run fleet}: a thousand in one process. Each joins with its own
 * key, dials from its own address and speaks the real protocol over TLS. None runs a container, and
 * they share the tables that are equal.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.fleet;
