/** The files of the console's page. */
@NullMarked
package dev.waggle.manager.adapter.console;

import org.jspecify.annotations.NullMarked;
