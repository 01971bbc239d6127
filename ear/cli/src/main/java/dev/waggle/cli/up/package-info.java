/** {@code waggle up}, and the short-lived swarm that creates the class archive. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.up;
