/** The objects that managers store, each with its spec and status. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.object;
