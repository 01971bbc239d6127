/** What the leader and the agents say about cluster volumes. */
@NullMarked
package dev.waggle.dispatch.volume;

import org.jspecify.annotations.NullMarked;
