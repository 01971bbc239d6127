/** Answers read requests. No command or decider depends on this part. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading;
