/** Adds stored images, and keeps this manager's copies of them. */
@NullMarked
package dev.waggle.manager.app.images;

import org.jspecify.annotations.NullMarked;
