/** The rules of stored images: who uses, holds and may read them, and when they go. */
@NullMarked
package dev.waggle.manager.core.deciders.image;

import org.jspecify.annotations.NullMarked;
