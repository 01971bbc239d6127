/** What the console's pages show: a state becomes rows, sorted, filtered, counted and explained. */
@NullMarked
package dev.waggle.manager.core.view;

import org.jspecify.annotations.NullMarked;
