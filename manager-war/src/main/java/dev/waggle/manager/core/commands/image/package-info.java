/** The commands that add and remove stored images, and record their copies. */
@NullMarked
package dev.waggle.manager.core.commands.image;

import org.jspecify.annotations.NullMarked;
