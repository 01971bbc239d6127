/** Describes a dry run: the plan of what a request would change and restart. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.forecast;
