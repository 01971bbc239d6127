/** The one place where the path and body of a write become a command. */
@NullMarked
package dev.waggle.manager.adapter.rest.write;

import org.jspecify.annotations.NullMarked;
