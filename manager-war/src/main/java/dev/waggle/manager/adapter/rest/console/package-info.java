/** The resources behind the console. */
@NullMarked
package dev.waggle.manager.adapter.rest.console;

import org.jspecify.annotations.NullMarked;
