/** Decides which container sees which DNS names in mesh mode, and formats the resolvers' files. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.names;
