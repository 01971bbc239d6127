/** The parts of a stored node: its description, status and networking. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.object.node;
