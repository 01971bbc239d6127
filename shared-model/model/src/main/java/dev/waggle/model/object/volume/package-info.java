/** The parts of a stored cluster volume. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.object.volume;
