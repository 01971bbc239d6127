/** Backup and restore: what they change in the state, and what a restored swarm waits for. */
@NullMarked
package dev.waggle.manager.core.backup;

import org.jspecify.annotations.NullMarked;
