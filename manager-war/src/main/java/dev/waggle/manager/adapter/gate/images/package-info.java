/** The routes of stored images whose answers stream. */
@NullMarked
package dev.waggle.manager.adapter.gate.images;

import org.jspecify.annotations.NullMarked;
