/** {@code waggle top}: what nodes, services and tasks use. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.top;
