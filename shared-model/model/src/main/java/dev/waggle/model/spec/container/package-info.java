/** The spec of a task's container. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.spec.container;
