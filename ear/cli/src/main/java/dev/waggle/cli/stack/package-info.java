/** {@code waggle stack}: Compose files on this machine become a stack in a swarm. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.stack;
