/** {@code waggle stack}: Compose files on this machine become a stack in a swarm. */
@NullMarked
package dev.waggle.up.stack;

import org.jspecify.annotations.NullMarked;
