/** Docker's events of scope {@code swarm}: which change makes one, and who asks for it. */
@NullMarked
package dev.waggle.manager.core.events;

import org.jspecify.annotations.NullMarked;
