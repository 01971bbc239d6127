/** Serves the static files of the web console. */
@NullMarked
package dev.waggle.manager.adapter.console;

import org.jspecify.annotations.NullMarked;
