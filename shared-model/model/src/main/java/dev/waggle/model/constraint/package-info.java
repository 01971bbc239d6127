/** Placement constraints such as {@code node.labels.zone==a}. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.constraint;
