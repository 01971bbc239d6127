/** Shows usage beside reservations and limits, with charts and hints. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.usage;
