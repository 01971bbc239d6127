/** Docker's list requests and their filters. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.lists;
