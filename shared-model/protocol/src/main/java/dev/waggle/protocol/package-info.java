/** The messages between manager and agent. {@code dev.waggle.json} serializes them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.protocol;
