/** The files of stored images, and the archives that they come from. */
@NullMarked
package dev.waggle.manager.adapter.images;

import org.jspecify.annotations.NullMarked;
