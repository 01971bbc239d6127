/** What tasks and nodes use and have used. Only the leader knows it, and only in memory. */
@NullMarked
package dev.waggle.manager.core.usage;

import org.jspecify.annotations.NullMarked;
