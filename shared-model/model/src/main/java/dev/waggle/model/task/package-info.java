/** The states of a task and the order in which they follow each other. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.task;
