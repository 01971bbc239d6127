/** Groups history rows into a timeline, with one sentence for each event. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.history.timeline;
