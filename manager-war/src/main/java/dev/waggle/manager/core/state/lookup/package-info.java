/** Resolves the names and ids by which clients and specs refer to stored objects. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.state.lookup;
