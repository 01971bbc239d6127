/** The console's logins, sessions and listener. */
@NullMarked
package dev.waggle.manager.app.console;

import org.jspecify.annotations.NullMarked;
