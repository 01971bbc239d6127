/** One type for each kind of id, so that ids cannot be mixed up. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.id;
