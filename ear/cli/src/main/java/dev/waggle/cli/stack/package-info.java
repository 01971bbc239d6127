/** {@code waggle stack}: Compose files on this machine become a stack in a swarm. */
@NullMarked
package dev.waggle.cli.stack;

import org.jspecify.annotations.NullMarked;
