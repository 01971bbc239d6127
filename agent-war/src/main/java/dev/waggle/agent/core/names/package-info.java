/** Decides which container sees which DNS names in mesh mode, and formats the resolvers' files. */
@NullMarked
package dev.waggle.agent.core.names;

import org.jspecify.annotations.NullMarked;
